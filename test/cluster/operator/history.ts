// One seed's history on a fresh cluster. It ends with all hosts back, and then every database must serve.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { lab } from '../support/lab.ts';
import { DATA_STEPS, followAdvice } from './data_steps.ts';
import type { Database } from './database.ts';
import type { Day } from './day.ts';
import { bringBack, HOST_STEPS } from './host_steps.ts';
import { HOSTS, MANAGER } from './hosts.ts';
import { checkDatabases } from './invariant.ts';
import { deployLine, SERVICE_STEPS } from './service_steps.ts';

const DECK = [...SERVICE_STEPS, ...HOST_STEPS, ...DATA_STEPS].flatMap((step) =>
  Array.from({ length: step.weight }, () => step),
);
/** A release may be followed by a wait for a node without an old copy. */
const MAX_LAST_ADVICE = 3;

/** @param images the arguments of `skein import` for each image */
export async function begin(day: Day, images: readonly (readonly string[])[]): Promise<void> {
  await Promise.all(images.map((words) => lab.exec(MANAGER, ['skein', 'import', ...words])));
  const keys = join(day.directory, 'keys');
  const repository = join(day.directory, 'repository');
  await writeFile(keys, 'RESTIC_PASSWORD=only-for-this-test\nSKEIN_PASSPHRASE=also-for-this-test\n');
  await mkdir(repository);
  await Promise.all([
    ...day.databases.map((database) => deployFirst(day, database)),
    day.type(`skein backup set --keys-file ${keys} --keep 2 ${repository}`),
  ]);
  await checkDatabases(day);
}

/** The constraint lets the seed choose the home. It also leaves a release that a rollback after a move must not obey. */
async function deployFirst(day: Day, database: Database): Promise<void> {
  for (const flags of [`--constraint node.hostname==${day.pick(HOSTS)} `, '']) {
    await day.type(deployLine(database, flags), { input: database.nextFile() });
  }
}

export async function takeStep(day: Day, number: number): Promise<void> {
  for (const database of day.databases) {
    database.startWriting();
  }
  // A deploy always fits, so this ends.
  for (let isTaken = false; !isTaken; ) {
    const step = day.pick(DECK);
    day.note(`step ${number}: ${step.name}`);
    isTaken = await step.take(day);
    if (!isTaken) {
      day.transcript.pop();
    }
  }
  await checkDatabases(day);
}

export async function end(day: Day): Promise<void> {
  day.note('the end');
  for (const host of HOSTS) {
    await bringBack(day, host);
  }
  await checkDatabases(day);
  for (const database of day.databases) {
    for (let count = 0; count < MAX_LAST_ADVICE && (await followAdvice(day, database)); count += 1) {
      await checkDatabases(day);
    }
    expect(database.isServed, `${database.stack} serves`).toBe(true);
  }
}
