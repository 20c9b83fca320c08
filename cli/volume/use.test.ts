// `volume use` changes nothing without a yes.
import { afterEach, beforeEach, expect, test } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';

let daemon: FakeDaemon;
beforeEach(async () => {
  daemon = await FakeDaemon.start();
  daemon.answers = { 'POST /skein/volumes/use': { json: { Notes: ['Rows will be missing.'] } } };
});
afterEach(() => daemon.stop());

test.each([
  ['volume use --node h1 data', 'n\n', 1, 1],
  ['volume use --node h1 data', undefined, 1, 1],
  ['volume use --node h1 data', 'y\n', 0, 2],
  ['volume use --force --node h1 data', undefined, 0, 1],
])('`%s` with the answer %j ends with %i after %i calls', async (line, typed, code, calls) => {
  const person = typed === undefined ? {} : { stdin: typed, isTyped: true };
  const result = await skein(line.split(' '), { host: daemon.host, ...person });
  expect(result.code).toBe(code);
  expect(result.stdout + result.stderr).toContain('Rows will be missing.');
  const posts = daemon.asked.filter(({ method }) => method === 'POST');
  expect(posts).toMatchObject(Array(calls).fill({ body: { Names: ['data'], Node: 'h1' } }));
});
