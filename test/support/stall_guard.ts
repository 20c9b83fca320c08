// Runs before each file of tests on real daemons, and kills the file's process if it stalls. Vitest cannot do that, because
// its time limits do not fire in a blocked event loop. It also has no time limit for loading a file.
import { Worker } from 'node:worker_threads';
import { beforeAll, expect } from 'vitest';

/** Loading takes a few seconds, and so does the longest synchronous call of a test. */
const STALL_MS = Number(process.env['SKEIN_TEST_STALL_MS'] ?? 120_000);
const BEATS_PER_LIMIT = 10;

const beats = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
const workerData = { beats, limitMs: STALL_MS, file: expect.getState().testPath };
new Worker(new URL('stall_watch.mjs', import.meta.url), { workerData, execArgv: [] }).unref();

// The first beat comes after the file is loaded.
beforeAll(() => {
  const beat = () => {
    Atomics.add(beats, 0, 1);
    Atomics.notify(beats, 0);
  };
  beat();
  setInterval(beat, STALL_MS / BEATS_PER_LIMIT).unref();
});
