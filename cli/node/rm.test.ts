// What `node rm` asks and says about the data on a node.
import { afterEach, beforeEach, expect, test } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';

const HOME = { Name: 'data', Type: 'volume', NodeID: 'n2', State: 'home', Users: ['db'] };
const SAVED = { ...HOME, OutlivesNode: true, Ways: [{ Text: 'restore it' }, { Text: 'give it up' }] };

let daemon: FakeDaemon;
beforeEach(async () => {
  daemon = await FakeDaemon.start();
});
afterEach(() => daemon.stop());

async function remove(home: object, line: string, typed?: string) {
  daemon.answers = { 'GET /skein/volumes': { json: { Copies: [home] } }, 'DELETE /nodes/h2': {} };
  const person = typed === undefined ? {} : { stdin: typed, isTyped: true };
  const { code, stderr } = await skein(line.split(' '), { host: daemon.host, ...person });
  return { code, stderr, isRemoved: daemon.asked.some(({ method }) => method === 'DELETE') };
}

test.each([
  ['node rm --force h2', 'n\n', false, 'It has no backup'],
  ['node rm h2', 'y\n', true, 'Gave up volume data of db'],
  ['node rm --yes h2', '', true, 'Gave up volume data of db'],
  ['node rm h2', undefined, true, 'Gave up volume data of db'],
])('`%s` with the answer %j removes the only home: %s', async (line, typed, isRemoved, text) => {
  expect(await remove(HOME, line, typed)).toEqual({
    code: isRemoved ? 0 : 1,
    stderr: expect.stringContaining(text),
    isRemoved,
  });
});

test('a home with a backup stays without a question, and its ways are named', async () => {
  expect(await remove(SAVED, 'node rm h2', '')).toEqual({
    code: 0,
    stderr: 'Kept volume data of db. Its tasks wait: restore it, or give it up.\n',
    isRemoved: true,
  });
});
