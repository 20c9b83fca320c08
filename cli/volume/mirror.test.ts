// What `volume mirror`, `volume promote` and `volume ls --cluster` ask and print about mirrors.
import { afterEach, beforeEach, expect, test } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';

const GIB = 2 ** 30;
const OPERATION = { ID: 'op1', Kind: 'mirror', Subject: 'data', WaitsFor: '', Error: '', Notes: [] };
const PARTS = [{ Name: 'data', State: 'done', Text: 'mirrored on h2' }];

let daemon: FakeDaemon;
beforeEach(async () => {
  daemon = await FakeDaemon.start();
  daemon.answers = {
    'POST /skein/mirrors': { json: { OperationID: 'op1', Notes: [] } },
    'POST /skein/mirrors/promote': { json: { OperationID: '', Notes: ['h2 goes on.'] } },
    'GET /skein/operations/op1': { json: { ...OPERATION, State: 'done', Parts: PARTS } },
  };
});
afterEach(() => daemon.stop());

function run(line: string, typed?: string) {
  const person = typed === undefined ? {} : { stdin: typed, isTyped: true };
  return skein(line.split(' '), { host: daemon.host, ...person });
}

const posts = () => daemon.asked.filter(({ method }) => method === 'POST');

test('a new mirror is followed to its end', async () => {
  expect(await run('volume mirror --size 20g --node h2 data')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/mirror data: done\n$/),
  });
  expect(posts()).toMatchObject([{ body: { Name: 'data', SizeBytes: 20 * GIB, Node: 'h2', Off: false } }]);
  expect(await run('volume mirror -d data')).toMatchObject({ code: 0, stdout: 'op1\n' });
  expect(await run('volume mirror -q data')).toMatchObject({ code: 0, stdout: '' });
});

test('an operation that fails is an error with its reason', async () => {
  const failed = { ...OPERATION, State: 'failed', Error: 'no room', Parts: [] };
  daemon.answers = { ...daemon.answers, 'GET /skein/operations/op1': { json: failed } };
  expect(await run('volume mirror data')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('no room'),
  });
});

test.each(['--size 1k', '--size much', '--off --size 1g', '--off --node h2', '--force'])(
  '`%s` is refused before any call',
  async (flags) => {
    expect((await run(`volume mirror ${flags} data`)).code).toBe(125);
    expect(posts()).toEqual([]);
  },
);

test.each([
  ['volume mirror --off --force data', 'n\n', 1, 0],
  ['volume mirror --off --force data', 'y\n', 0, 1],
  ['volume mirror --off --force data', undefined, 0, 1],
  ['volume promote data', 'n\n', 1, 1],
  ['volume promote data', undefined, 1, 1],
  ['volume promote data', 'y\n', 0, 2],
  ['volume promote --force data', undefined, 0, 1],
])('`%s` with the answer %j ends with %i after %i calls', async (line, typed, code, calls) => {
  expect((await run(line, typed)).code).toBe(code);
  expect(posts()).toHaveLength(calls);
});

const SINCE = '2027-01-03T02:00:00.000Z';

test.each([
  [{ State: 'current', LeftBytes: 0 }, 'current'],
  [{ State: 'copying', LeftBytes: 6 * GIB, BehindSince: SINCE }, 'copying 40%'],
  [{ State: 'copying', BehindSince: SINCE }, 'behind since 2027-01-03T02:00:00Z'],
  [{ State: 'alone', BehindSince: SINCE }, 'behind since 2027-01-03T02:00:00Z'],
  [{ State: 'alone' }, 'no copy yet'],
  [{ State: 'unknown' }, 'unknown'],
])('the list words the mirror %j as "%s", and keeps the plain state for programs', async (facts, words) => {
  const Mirror = { SizeBytes: 10 * GIB, LeftBytes: 10 * GIB, ...facts };
  const copy = { Name: 'data', NodeState: 'active', Mirror };
  const Copies = [
    { ...copy, Hostname: 'h1', State: 'mirror', Bytes: -1, Users: [] },
    { ...copy, Hostname: 'h2', State: 'home', Bytes: 5_000, Users: ['db'] },
  ];
  daemon.answers = { 'GET /skein/volumes': { json: { Copies, Omitted: 0 } } };
  const { stdout } = await run('volume ls --cluster');
  expect(
    stdout
      .trim()
      .split('\n')
      .map((line) => line.trim().split(/ {2,}/)),
  ).toEqual([
    ['NAME', 'NODE', 'STATE', 'SIZE', 'USED BY'],
    ['data', 'h2', 'home', '5kB', 'db'],
    ['data', 'h1', `mirror, ${words}`, '10GiB disk'],
  ]);
  expect((await run('volume ls --cluster --format {{.State}}')).stdout).toBe('home\nmirror\n');
});

const SECOND_COPY = { Name: 'data', Type: 'volume', Hostname: 'h1', State: 'mirror', Users: [] };

test.each([
  ['mirror', 'h1 now keeps the mirror of data.'],
  ['left', 'The old copy stays on h1 until you run `skein volume rm --node h1 data`.'],
])('a move that leaves a %s says so', async (State, last) => {
  const move = { ID: 'm', Names: ['data'], From: 'h1', To: 'h2', Phase: 'done', Bytes: 0, Error: '' };
  const moves = { json: { Moves: [{ ...move, SetAside: [], Starting: [] }], Notes: [] } };
  daemon.answers = {
    'POST /skein/volumes/moves': moves,
    'GET /skein/volumes/moves': moves,
    'GET /skein/volumes': { json: { Copies: [{ ...SECOND_COPY, State }], Omitted: 0 } },
  };
  expect((await run('volume move data h2')).stdout.trim().split('\n').at(-1)).toBe(last);
});

test('the removal of a mirror as a volume names the commands for it', async () => {
  daemon.answers = {
    'DELETE /skein/node/volumes/data': { status: 404, json: { message: 'no such volume' } },
    'GET /skein/volumes': { json: { Copies: [SECOND_COPY], Omitted: 0 } },
  };
  expect(await run('volume rm --node h1 data')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/h1 keeps the mirror.*`skein volume mirror --off data`/),
  });
});

test('the list of the cluster names a disk that was set aside, beside its table', async () => {
  const SetAside = [{ Hostname: 'h1', Path: '/m/a.aside-1', Names: ['data'], Bytes: 2 * GIB }];
  daemon.answers = { 'GET /skein/volumes': { json: { Copies: [], Omitted: 0, SetAside } } };
  expect((await run('volume ls --cluster')).stderr).toBe(
    'h1 has set aside the disk of data in /m/a.aside-1: 2GiB\n',
  );
  expect(await run('volume ls --cluster -q')).toMatchObject({ stdout: '', stderr: '' });
});
