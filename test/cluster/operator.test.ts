// A seeded operator runs PostgreSQL and MariaDB on three hosts, while clients write rows. `operator/invariant.ts` says what
// must hold after each step. SKEIN_SEEDS=3,7 and SKEIN_STEPS=30 choose the histories, and print their transcripts.
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { Day } from './operator/day.ts';
import { begin, end, takeStep } from './operator/history.ts';
import { PROGRAMS, packImage } from './operator/programs.ts';
import { Cluster } from './support/cluster.ts';
import { lab } from './support/lab.ts';
import { rootOf } from './support/server_images.ts';

const { SKEIN_LONG_TESTS, SKEIN_SEEDS, SKEIN_STEPS } = process.env;
const USUAL =
  SKEIN_LONG_TESTS === '1'
    ? { seeds: Array.from({ length: 20 }, (_, index) => index + 1), steps: 30 }
    : { seeds: [4], steps: 15 };
const seeds = SKEIN_SEEDS?.split(',').map(Number) ?? USUAL.seeds;
const steps = Number(SKEIN_STEPS ?? USUAL.steps);
if (![...seeds, steps].every((number) => Number.isInteger(number) && number > 0)) {
  throw new Error('SKEIN_SEEDS takes whole numbers with commas between them, and SKEIN_STEPS takes one');
}
const timeout = 300_000 + steps * 60_000;
const hasTools = [...PROGRAMS.map(({ name }) => rootOf(name)), '/usr/bin/restic', '/usr/bin/rsync'].every(
  existsSync,
);

describe.runIf(hasTools)('an operator loses no row', { timeout }, () => {
  let directory: string;
  let images: readonly (readonly string[])[];

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'skt-operator-'));
    images = await Promise.all(PROGRAMS.map((program) => packImage(program, directory)));
  });
  afterAll(() => rm(directory, { recursive: true, force: true }));

  test.for(seeds)(`in ${steps} steps of seed %i`, async (seed, { onTestFinished }) => {
    const cluster = new Cluster({ managers: 1, workers: 2 });
    const day = new Day(seed, await mkdtemp(join(directory, 'day-')));
    onTestFinished(async ({ task }) => {
      const hasFailed = task.result?.state === 'fail';
      await Promise.all(day.databases.map((database) => database.stopWriting()));
      if (hasFailed) {
        day.note(`failed: ${task.result?.errors?.[0]?.message}`);
        await cluster.showLogs();
      }
      if (hasFailed || SKEIN_SEEDS !== undefined) {
        process.stderr.write(`--- seed ${seed}\n${day.transcript.join('\n')}\n`);
      }
      await lab.down();
      await rm(day.directory, { recursive: true, force: true });
    });
    await cluster.raise();
    await begin(day, images);
    for (let number = 1; number <= steps; number += 1) {
      await takeStep(day, number);
    }
    await end(day);
  });
});
