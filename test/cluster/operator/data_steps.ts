// What the operator does to the data itself: moves, backups, restores, and whatever skein advises for a wait.
import { join } from 'node:path';
import { expect } from 'vitest';
import { eventually } from '../support/eventually.ts';
import { addressOf, type Host } from '../support/lab.ts';
import type { Database } from './database.ts';
import type { Day } from './day.ts';
import { HOSTS, MANAGER } from './hosts.ts';
import { SETTLE_MS, taskOf } from './invariant.ts';
import { serversOf } from './servers.ts';
import { deployAgain } from './service_steps.ts';
import type { Step } from './step.ts';

export const DATA_STEPS: readonly Step[] = [
  { name: 'move', weight: 3, take: (day) => move(day, day.pick(day.databases)) },
  { name: 'back up', weight: 4, take: backUp },
  { name: 'restore', weight: 4, take: restore },
  { name: 'restore the state', weight: 2, take: restoreState },
  { name: 'follow the first advice', weight: 8, take: followOneAdvice },
];

/** The id of a usable node that does not have the database. */
async function otherNode(day: Day, { place }: Database): Promise<string> {
  const host = day.pick((await day.hosts.usable()).filter((one) => one !== place));
  return (await day.hosts.readyEntry(host))?.ID ?? host;
}

async function move(day: Day, database: Database): Promise<boolean> {
  const { code } = await day.attempt(
    `skein volume move -q ${database.volume} ${await otherNode(day, database)}`,
  );
  if (code === 0) {
    database.place = 'anywhere';
  }
  return true;
}

async function backUp(day: Day): Promise<boolean> {
  const reachable = day.databases
    .filter(({ place }) => HOSTS.some((host) => host === place && day.hosts.isWhole(host)))
    .map(({ ledger }) => ({ ledger, rows: ledger.rows() }));
  if (reachable.length === day.databases.length && HOSTS.every((host) => day.hosts.isWhole(host))) {
    await day.type('skein backup now');
  } else {
    // It saves what it can reach.
    await day.attempt('skein backup now');
  }
  for (const { ledger, rows } of reachable) {
    ledger.noteBackup(rows);
  }
  return true;
}

async function restore(day: Day): Promise<boolean> {
  const database = day.pick(day.databases);
  if (!database.ledger.hasBackup || !database.isServed) {
    return false;
  }
  const { Spec } = await day.serviceOf(database);
  await database.stopWriting();
  await day.type(`skein service scale ${Spec.Name}=0`);
  const elsewhere = day.pick(['', `--node ${await otherNode(day, database)} `]);
  // `--node` overrules a constraint, and the task would then wait until the service is changed.
  await day.type(
    `skein volume restore ${(await isPinned(day, database)) ? '' : elsewhere}${database.volume}`,
  );
  database.ledger.restore();
  database.place = 'anywhere';
  await day.type(`skein service scale -d ${Spec.Name}=1`);
  return true;
}

/** The manager loses its state, and gets one that knows nothing of the last move and deploy. */
async function restoreState(day: Day): Promise<boolean> {
  const isCalm = (await day.hosts.usable()).length === HOSTS.length;
  if (!isCalm || !day.databases.every(({ isServed }) => isServed)) {
    return false;
  }
  const file = `--passphrase-file ${join(day.directory, 'keys')} ${join(day.directory, 'swarm.skein')}`;
  await day.type(`skein swarm backup ${file}`);
  await deployAgain(day, day.pick(day.databases));
  await move(day, day.pick(day.databases));
  await day.type('skein swarm leave --force');
  await day.type(`skein swarm restore --advertise-addr ${addressOf(MANAGER)} ${file}`);
  await Promise.all(HOSTS.map((host) => day.hosts.untilReady(host)));
  await day.type('skein backup resume');
  for (const database of day.databases) {
    await allowNewHome(day, database);
  }
  return true;
}

/** The restored state has the constraint that the deploy removed. It may exclude the new home, and the advice must say so. */
async function allowNewHome(day: Day, database: Database): Promise<void> {
  if (!(await isPinned(day, database))) {
    return;
  }
  const command = await eventually(
    `${database.stack} serves, or names its constraint`,
    SETTLE_MS,
    async () => {
      const { Status } = await taskOf(day, database);
      const [, advised] = /allow that node with `(skein [^`]+)`/.exec(Status.Err ?? '') ?? [];
      // The restored record of a task may say `running` of a container that the move has ended.
      const isServing = (await serversOf(database.program)).some(
        ({ containerId }) => containerId === Status.ContainerStatus?.ContainerID,
      );
      return advised ?? (isServing ? '' : expect.fail(`its task is ${Status.State}: ${Status.Err ?? ''}`));
    },
  );
  if (command !== '') {
    await day.type(command);
  }
}

async function isPinned(day: Day, database: Database): Promise<boolean> {
  const { Spec } = await day.serviceOf(database);
  const { Placement } = Spec['TaskTemplate'] as { readonly Placement?: { readonly Constraints?: string[] } };
  return (Placement?.Constraints?.length ?? 0) > 0;
}

async function followOneAdvice(day: Day): Promise<boolean> {
  const waiting = day.databases.filter(({ isServed }) => !isServed);
  return waiting.length > 0 && (await followAdvice(day, day.pick(waiting)));
}

/** Types the first way that has commands. The ways before it need hands, such as "bring it back". */
export async function followAdvice(day: Day, database: Database): Promise<boolean> {
  if (database.isServed) {
    return false;
  }
  const text = (await taskOf(day, database)).Status.Err ?? '';
  const way = text.split(', or ').find((one) => one.includes('`skein ')) ?? expect.fail(`no advice: ${text}`);
  await database.stopWriting();
  for (const [, command = ''] of way.matchAll(/`(skein [^`]+)`/g)) {
    const line = command.includes('NODE') ? command.replace('NODE', await otherNode(day, database)) : command;
    await day.type(line, { input: 'y\n' });
    noteAdvised(database, line, await chosenHost(day, line), text);
  }
  return true;
}

/** The host whose copy this command chooses. */
async function chosenHost({ hosts }: Day, line: string): Promise<Host | undefined> {
  const [, reference] = /volume use --node (\w+)/.exec(line) ?? [];
  const byId = (await hosts.manager.nodes()).find(({ ID }) => ID === reference)?.Description.Hostname;
  return HOSTS.find((host) => host === reference || host === byId);
}

/** Books what the command gives up. Advice may give up all rows only if no backup has them. */
function noteAdvised(database: Database, line: string, chosen: Host | undefined, text: string): void {
  const { ledger } = database;
  if (line.startsWith('skein volume restore')) {
    ledger.restore();
    database.place = 'anywhere';
  } else if (line.startsWith('skein volume release')) {
    expect(ledger.hasBackup, `the advice passes over a backup: ${text}`).toBe(false);
    ledger.giveUp();
    database.place = 'given-up';
  } else if (chosen !== undefined) {
    ledger.returnToCopy(chosen);
    database.place = 'anywhere';
  }
}
