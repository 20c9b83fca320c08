// After each step, a database serves every row that it owes, or its task says that it waits. It may wait only while its
// data is out of reach. The operator's own knowledge decides that, and not skein's.
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from 'vitest';
import type { TaskJson } from '../support/engine.ts';
import { eventually } from '../support/eventually.ts';
import type { Database } from './database.ts';
import type { Day } from './day.ts';
import { query, type Server, serversOf } from './servers.ts';

/** A first start on a busy machine, with its import. */
export const SETTLE_MS = 75_000;
/** A look asks every host, and would slow the start that it waits for. */
const REST_MS = 200;

type Sight =
  | { readonly kind: 'waits'; readonly text: string }
  | {
      readonly kind: 'serves';
      readonly server: Server;
      readonly rows: readonly number[];
      readonly owed: ReadonlySet<number>;
    };

export async function checkDatabases(day: Day): Promise<void> {
  for (const database of day.databases) {
    const sight = await eventually(`${database.stack} serves, or waits for a reason`, SETTLE_MS, () =>
      look(day, database).catch(rest),
    );
    database.isServed = sight.kind === 'serves';
    if (sight.kind === 'waits') {
      day.note(`  ${database.stack} ${sight.text}`);
      continue;
    }
    const { server, rows, owed } = sight;
    day.note(`  ${database.stack} serves ${rows.length} rows on ${server.host}`);
    const served = new Set(rows);
    const lost = [...owed].filter((row) => !served.has(row));
    expect(lost, `rows that ${database.stack} has lost`).toEqual([]);
    await noteServer(day, database, server, rows);
  }
}

/** The task of the database that should run. */
export async function taskOf(day: Day, database: Database): Promise<TaskJson> {
  const { ID } = await day.serviceOf(database);
  const tasks = (await day.hosts.manager.tasks(ID))
    .filter(({ DesiredState }) => DesiredState === 'running' || DesiredState === 'ready')
    .sort((a, b) => Date.parse(b.CreatedAt) - Date.parse(a.CreatedAt));
  return tasks[0] ?? expect.fail('it has no task');
}

/** @throws Error with what was seen, while the database neither serves nor may wait */
async function look(day: Day, database: Database): Promise<Sight> {
  const { Status } = await taskOf(day, database);
  const server = (await serversOf(database.program)).find(
    ({ containerId }) => containerId === Status.ContainerStatus?.ContainerID,
  );
  if (server !== undefined && Status.State === 'running' && (await database.write(server))) {
    const owed = database.ledger.rows();
    const rows = await query(database.program, server, 'select id from written');
    if (rows !== undefined) {
      return { kind: 'serves', server, rows, owed };
    }
  }
  if (server === undefined && Status.Err && (await mayWait(day, database))) {
    return { kind: 'waits', text: Status.Err };
  }
  throw new Error(`its data is ${database.place}, and its task is ${Status.State}: ${Status.Err ?? ''}`);
}

async function rest(error: unknown): Promise<never> {
  await delay(REST_MS);
  throw error;
}

async function mayWait(day: Day, { place }: Database): Promise<boolean> {
  if (place === 'anywhere') {
    return false;
  }
  return place === 'given-up' || place === 'lost' || !(await day.hosts.usable()).includes(place);
}

async function noteServer(
  day: Day,
  database: Database,
  server: Server,
  rows: readonly number[],
): Promise<void> {
  const { host, volume } = server;
  if (day.hosts.diskless.has(host)) {
    // The old disk would hide these rows.
    await day.hosts.discardDisk(host);
    for (const other of day.databases.filter(({ place }) => place === host)) {
      other.place = 'lost';
    }
  }
  database.place = host;
  database.volume = volume;
  database.ledger.noteServed(host, rows);
}
