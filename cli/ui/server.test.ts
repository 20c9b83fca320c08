// The guards of the page's server, against a simulated daemon. test/cluster/ui.test.ts has the page itself.
import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { Client } from '../client/client.ts';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';
import { PageServer } from './server.ts';
import { MAX_FAILURES, SESSION_LIFE_MS, Sessions } from './sessions.ts';
import { planSite } from './site.ts';
import { readUsers, Users } from './users.ts';

const SCALE = { kind: 'scale', id: 's1', replicas: 3 };

async function bed({
  isReadOnly = false,
  url,
  passwords = new Map(),
}: {
  isReadOnly?: boolean;
  url?: string;
  passwords?: Map<string, string>;
} = {}) {
  const daemon = await FakeDaemon.start();
  const api = new Client({ kind: 'unix', path: daemon.socket, address: daemon.host });
  const sessions = new Sessions({ now: () => 0, onToken: () => undefined }, { passwords });
  const site = planSite({ listen: '0', url, hasTls: false, hasPassword: true });
  const actions: string[] = [];
  const server = new PageServer(
    {
      users: new Users({ api }),
      sessions,
      assets: new Map(),
      onAction: (...words) => actions.push(words.join(' ')),
    },
    { site, tls: undefined, isReadOnly, command: 'skein' },
  );
  const origin = `http://127.0.0.1:${await server.start()}`;
  onTestFinished(() => {
    server.stop();
    return daemon.stop();
  });
  const key = passwords.size === 0 ? sessions.signIn(sessions.token ?? '', '') : '';
  const ask = async (line: string, body?: unknown, headers = {}) => {
    const [method, path] = line.split(' ');
    const sent = request(origin, { method, path, headers: { origin, 'x-skein-session': key, ...headers } });
    const [response] = await once(sent.end(JSON.stringify(body)), 'response');
    return `${response.statusCode} ${await text(response)}`;
  };
  /** All messages of a websocket. */
  const read = async (path: string, as = {}) => {
    const caller = { origin, key, ...as };
    const socket = new WebSocket(`${origin}${path}`, ['skein', caller.key], { origin: caller.origin });
    const messages: unknown[] = [];
    await once(
      socket.on('message', (data) => messages.push(JSON.parse(String(data)))),
      'close',
    );
    return messages;
  };
  return { daemon, sessions, ask, read, actions };
}

test('nothing reaches the daemon without a session, from another page or under another name', async () => {
  const { daemon, ask, read } = await bed();
  expect(await ask('POST /api/action', SCALE, { 'x-skein-session': 'other' })).toMatch(/^401/);
  expect(await ask('POST /api/action', SCALE, { origin: 'http://127.0.0.1:1' })).toMatch(/^403/);
  expect(await ask('GET /', undefined, { host: 'other.test', origin: 'http://other.test' })).toMatch(
    /^403.*--url/,
  );
  await expect(read('/api/overview', { key: 'other' })).rejects.toThrow('401');
  await expect(read('/api/overview', { origin: 'http://other.test' })).rejects.toThrow('403');
  await expect(read('/api/overview', { origin: undefined })).rejects.toThrow('403');
  await ask('DELETE /api/session');
  expect(await ask('POST /api/action', SCALE)).toMatch(/^401/);
  expect(daemon.asked).toEqual([]);
});

test("a session gets only the page's own calls", async () => {
  const { daemon, ask } = await bed();
  expect(await ask('GET /api/swarm')).toMatch(/^404/);
  expect(await ask('GET /api/explain?task=../../swarm')).toMatch(/^400/);
  for (const body of [null, undefined, { ...SCALE, replicas: -1 }, { ...SCALE, kind: 'remove' }]) {
    expect(await ask('POST /api/action', body)).toMatch(/^400/);
  }
  expect(await ask('POST /api/action', 'x'.repeat(5_000))).toMatch(/^413/);
  expect(daemon.asked).toEqual([]);
});

test('each user of a shared page acts as a grant, and is signed out when that ends', async () => {
  const passwords = new Map(
    readUsers('# team\r\nviewer:long enough: one\r\n\nci:long enough two\n', 'users', expect.unreachable),
  );
  const { daemon, ask } = await bed({ passwords });
  const access = { Name: 'viewer', Role: 'view', Stacks: ['*'] };
  daemon.answers = {
    'GET /skein/access/self': { json: access },
    'GET /skein/tasks/t1/explain': { json: {} },
  };
  for (const [name, secret] of [
    ['viewer', 'long enough two'],
    ['', 'long enough two'],
    ['other', ''],
  ]) {
    expect(await ask('POST /api/session', { name, secret })).toMatch(/^401/);
  }
  expect(daemon.asked).toEqual([]);
  const { key } = JSON.parse(
    (await ask('POST /api/session', { name: 'viewer', secret: 'long enough: one' })).slice(4),
  );
  const as = { 'x-skein-session': key, 'skein-as': 'ci' };
  expect(await ask('GET /api/session', undefined, as)).toContain(JSON.stringify(access));
  expect(await ask('GET /api/explain?task=t1', undefined, as)).toMatch(/^200/);
  expect(new Set(daemon.asked.map(({ headers }) => headers['skein-as']))).toEqual(new Set(['viewer']));

  daemon.answers = { 'GET /skein/access/self': { status: 403, json: { message: 'grant viewer has ended' } } };
  expect(await ask('GET /api/session', undefined, as)).toContain('signed-out');
  expect(await ask('GET /api/explain?task=t1', undefined, as)).toMatch(/^401/);
  expect(await ask('POST /api/session', { name: 'viewer', secret: 'long enough: one' })).toMatch(
    /^403.*ended/,
  );
});

test.each([
  ['', 'has no user'],
  ['ci:short', 'line 1 of users must be GRANT:PASSWORD'],
  ['\nlong enough, but without a name', 'line 2 of users must be'],
  ['ci:long enough one\nci:long enough two', 'line 2 of users repeats'],
])('the file of users %j is refused', (text, error) => {
  expect(() => readUsers(text, 'users', expect.unreachable)).toThrow(error);
});

test('a read-only server refuses actions and shells', async () => {
  const { daemon, ask, read } = await bed({ isReadOnly: true });
  expect(await ask('POST /api/action', SCALE)).toMatch(/^403.*read-only/);
  await expect(read('/api/shell?task=t1')).rejects.toThrow('403');
  expect(daemon.asked).toEqual([]);
});

test("a stack's rollback obeys the rules of the other actions", async () => {
  const rollback = { kind: 'rollback-stack', stack: 'shop', to: 1, after: 2 };
  const { daemon, ask } = await bed();
  for (const wrong of [{ stack: '../x' }, { to: 0 }, { after: '2' }]) {
    expect(await ask('POST /api/action', { ...rollback, ...wrong })).toMatch(/^400/);
  }
  const readOnly = await bed({ isReadOnly: true });
  expect(await readOnly.ask('POST /api/action', rollback)).toMatch(/^403/);
  expect(await readOnly.ask('GET /api/rollback?stack=shop&to=1&after=2')).toMatch(/^403/);
  expect([...daemon.asked, ...readOnly.daemon.asked]).toEqual([]);
});

test('scaling keeps the rest of the spec, and retries when the service changed meanwhile', async () => {
  const { daemon, ask } = await bed();
  const Spec = { Name: 'web', TaskTemplate: { Unknown: 1 }, Mode: { Replicated: { Replicas: 1 } } };
  const refusals = [{ status: 500, json: { message: 'update out of sequence' } }];
  daemon.answers = {
    'GET /services/s1': { json: { Spec, Version: { Index: 7 } } },
    'POST /services/s1/update': () => refusals.pop() ?? {},
  };
  expect(await ask('POST /api/action', SCALE)).toBe('200 {"warnings":[]}');
  expect(daemon.asked[3]?.body).toEqual({ ...Spec, Mode: { Replicated: { Replicas: 3 } } });
});

test("a stream ends with the daemon's reason", async () => {
  const { daemon, read } = await bed();
  daemon.answers = { 'GET /skein/overview': { status: 503, json: { message: 'locked' } } };
  expect(await read('/api/overview')).toEqual([{ trouble: 'locked' }]);
});

test('a proxy may strip the prefix or keep it', async () => {
  const { ask } = await bed({ url: 'https://ops.test/skein' });
  const headers = { host: 'ops.test', origin: 'https://ops.test' };
  expect(await ask('GET /skein/api/session', undefined, headers)).toContain('signed-in');
  expect(await ask('GET /api/session', undefined, headers)).toContain('signed-in');
  expect(await ask('GET /skein', undefined, headers)).toMatch(/^302/);
});

test('a token works once', async () => {
  const { sessions, ask } = await bed();
  const body = { secret: sessions.token };
  expect(await ask('POST /api/session', body)).toMatch(/^200/);
  expect(await ask('POST /api/session', body)).toMatch(/^401/);
});

test('wrong passwords stop their address for a minute, and a session ends after a week', () => {
  let now = 0;
  const sessions = new Sessions(
    { now: () => now, onToken: () => undefined },
    { passwords: new Map([['', 'right']]) },
  );
  for (let count = 0; count < MAX_FAILURES; count += 1) {
    expect(() => sessions.signIn('other', 'a')).toThrow('is wrong');
  }
  expect(() => sessions.signIn('right', 'a')).toThrow('Too many');
  const key = sessions.signIn('right', 'b');
  now = 60_000;
  expect(sessions.has(sessions.signIn('right', 'a'))).toBe(true);
  now = SESSION_LIFE_MS;
  expect(sessions.has(key)).toBe(false);
});

test.each([
  ['--listen 0.0.0.0:7780', 'needs --cert, --key, --password-file and --url'],
  ['--listen 70000', 'write PORT or ADDRESS:PORT'],
  ['--url https://ops.test/', 'needs https and --password-file'],
  ['--url /skein', 'invalid --url'],
  ['--cert x', 'both --cert and --key'],
  ['--cert /dev/null --key /dev/null', 'in PEM'],
  ['--password-file /dev/null', 'at least 12 characters'],
  ['--read-only', 'too old for the web page'],
])('skein ui %s says: %s', async (words, reason) => {
  const { daemon } = await bed();
  expect((await skein(['ui', ...words.split(' ')], { host: daemon.host })).stderr).toContain(reason);
});

test('an action is logged with the address of its browser', async () => {
  const { ask, actions } = await bed();
  await ask('POST /api/action', SCALE);
  expect(actions).toEqual([`127.0.0.1 scale ${SCALE.id} ${SCALE.replicas}`]);
});
