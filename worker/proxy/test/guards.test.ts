// Logins and allow lists in the real HAProxy: who passes, by which spellings, and while things change.
import { describe, expect, it, vi } from 'vitest';
import { CommandSocket } from '../command_socket.ts';
import { ALL_PROGRAMS, basic, canRun, hasHttp2, loginDigest, manyRoutes, Rig, route, ruled } from './rig.ts';

const ANNA = 'anna:sé:cret';
const CHALLENGE = '/.well-known/acme-challenge';

/** Each is `/admin` for some application. */
const PATHS =
  String.raw`/admin /admin/ /admin?x /ADMIN //admin ///admin/x /./admin /.//./admin /x/../admin /x/..//admin
  /%61dmin /%41DMIN /%2561dmin /%2fadmin /admin%2Fx /%2e/admin /x/%2e%2E/admin /x/.%2e%2fadmin /x/%252e%252e/admin /\admin
  /admin\x /x\..\admin /%5cadmin /admin; /admin;a=b/x /;/admin /.;/admin /x/..;/admin /;a%2fb/admin /admin%3bx /admin%3fx
  /admin#x /admin. /admin%20 /%20/admin /admin%09/x /admin%00 /%u0061dmin /admin/public/../x /admin/public/%2e%2e
  /%61dmin/PUBLIC /%61dmin/../x ${CHALLENGE}/../../admin ${CHALLENGE}/x/../../../admin admin ./admin admin/x
  http://a.test/admin https://A.TEST:443//admin http://a.test?/admin ftp://a.test//admin`.split(/\s+/);

/** Each names `locked.test` or `locked.w.test` for some application. */
const HEADS = [
  ...['LOCKED.test', 'locked.test:443', 'locked.test.', 'locked.test..:1', 'locked.test:', ' locked.test\t']
    .concat(['a.test:1@locked.test', 'a.test:1, locked.test', 'a.test,locked.test', 'a.test/@locked.test'])
    .concat(['locked.w.test', 'Locked.W.test.', '%6cocked.w.test', 'x@locked.w.test', 'locked\t.w.test'])
    .map((host) => `GET / HTTP/1.1\r\nHost: ${host}`),
  'GET http://locked.test/ HTTP/1.1\r\nHost: a.test',
  'GET http://a.test@locked.test/ HTTP/1.1\r\nHost: a.test',
  'GET http://a.test/ HTTP/1.1\r\nHost: locked.test',
  'GET http://locked.test/ HTTP/1.0',
  'GET / HTTP/1.1\r\nHost: a.test\r\nHost: locked.test',
  'GET / HTTP/1.1\r\nHost: locked.test\r\nHost: a.test',
  'GET / HTTP/1.1\r\nHost: a.test\r\nHost : locked.test',
  'GET / HTTP/1.1\r\nHost: a.test\r\n locked.test',
  'CONNECT locked.test:443 HTTP/1.1\r\nHost: a.test',
  'OPTIONS * HTTP/1.1\r\nHost: locked.test',
  'GET / HTTP/1.1\r\nHost: locked.test\r\nX-Forwarded-Host: a.test\r\nX-Forwarded-For: 10.0.0.1\r\nX-Real-IP: 10.0.0.1',
  'GET //admin HTTP/1.1\r\nHost: x.w.test',
  'GET /%61dmin HTTP/1.1\r\nHost: half.w.test',
  'GET /open/../admin HTTP/1.1\r\nHost: half.w.test',
  'GET /%53ecret HTTP/1.1\r\nHost: deep.w.test',
  'GET /caf\xc3\xa9 HTTP/1.1\r\nHost: a.test',
  'GET /caf%c3%a9 HTTP/1.1\r\nHost: a.test',
  ...['/x?a', '/x/', '/x.php', '/', '/x;a'].map(
    (rest) => `GET ${CHALLENGE}${rest} HTTP/1.1\r\nHost: locked.test`,
  ),
  `POST ${CHALLENGE}/x HTTP/1.1\r\nHost: locked.test`,
  `GET ${CHALLENGE}/x HTTP/1.1\r\nHost: locked.test\r\nConnection: upgrade\r\nUpgrade: other`,
  `GET ${CHALLENGE}/x HTTP/1.1\r\nHost: strip.test`,
];

describe.each(ALL_PROGRAMS)('%s', (program) => {
  const test = it.runIf(canRun(program));

  test('a login lets in its own users, and the replica gets no password', async () => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    await rig.apply([
      ruled(route('a.test', 'web', web), { logins: [loginDigest('web', ANNA)] }),
      ruled(route('b.test', 'other', web), {
        logins: [loginDigest('other', 'bob:x'), loginDigest('web', ANNA)],
      }),
    ]);
    expect(await rig.ask('a.test')).toMatchObject({
      status: 401,
      headers: { 'www-authenticate': 'Basic realm="a.test", charset="UTF-8"' },
    });
    for (const headers of [basic('anna:wrong'), basic('bob:x'), basic(''), { authorization: 'Basic !' }]) {
      expect(await rig.who('a.test', { headers })).toBe(401);
    }
    expect(await rig.who('b.test', { headers: basic(ANNA) })).toBe(401);
    expect(await rig.who('a.test', { headers: basic(ANNA) })).toBe('web');
    expect(web.seen.map(({ headers }) => headers.authorization)).toEqual([undefined]);
  });

  test('each service has its own ranges, of both families', async () => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    const ranges = {
      wide: ['10.0.0.0/9', 'fd00::/15'],
      narrow: ['10.127.0.2/31', 'fd01::5/128'],
      four: ['0.0.0.0/0'],
      six: ['::/0'],
      none: [],
    };
    await rig.apply(
      Object.entries(ranges).map(([name, allowed]) => ruled(route(name, name, web), { allowed })),
    );
    const expected = {
      '10.127.0.3': 'wide narrow four',
      '10.127.0.4': 'wide four',
      '10.128.0.1': 'four',
      'fd01::5': 'wide narrow six',
      'fd01::6': 'wide six',
      'a00::1': 'six',
    };
    for (const [address, names] of Object.entries(expected)) {
      const agent = rig.agent(() => rig.tls({ address: rig.own(address) }));
      for (const name of Object.keys(ranges)) {
        expect(await rig.who(name, { agent }), `${address} ${name}`).toBe(names.includes(name) ? 'web' : 403);
      }
    }
  });

  test.each([{ logins: [] }, { allowed: ['10.0.0.0/8'] }])('no spelling passes %j', async (guard) => {
    const rig = new Rig(program);
    // One application stands behind the open and the guarded routes.
    const app = rig.replica('app');
    const open = ['a.test', 'a.test/admin/public', '*.w.test', 'half.w.test/open', 'own.w.test', 'free.test'];
    const guarded = [
      'a.test/admin',
      'a.test/café',
      'locked.test',
      'locked.w.test',
      '*.w.test/admin',
      'deep.w.test/secret',
    ];
    await rig.apply([
      ...open.map((address) => route(address, 'open', app)),
      ...guarded.map((address) => ruled(route(address, 'locked', app), guard)),
      ruled(route(`strip.test${CHALLENGE}`, 'strip', app), { ...guard, stripsPrefix: true }),
    ]);
    for (const head of [...PATHS.map((path) => `GET ${path} HTTP/1.1\r\nHost: a.test`), ...HEADS]) {
      expect.soft([400, 401, 403, 404], head).toContain(await rig.status(head));
    }
    const session = hasHttp2(program) ? rig.http2() : undefined;
    for (const path of PATHS) {
      // The second type takes another way to the router.
      for (const type of ['text/plain', 'application/grpc']) {
        const stream = session?.request({ ':path': path, 'content-type': type }).on('error', () => undefined);
        await (stream && new Promise((resolve) => stream.resume().on('close', resolve)));
      }
    }
    expect(session?.destroyed).not.toBe(true);
    expect(app.seen).toEqual([]);

    const served = [
      '/',
      '//x',
      '/admins',
      '/x/admin',
      '/a%2Fb;c=d/e..f?../admin',
      '/admin/public/x',
      '/100%25',
    ];
    for (const address of served.map((path) => `a.test${path}`)) {
      expect.soft(await rig.who(address), address).toBe('app');
    }
    for (const address of ['free.test/x/../%zz', 'own.w.test/admin/..', `locked.test${CHALLENGE}/x`]) {
      expect.soft(await rig.who(address), address).toBe('app');
    }
    await rig.ask('a.test', { headers: { 'x-original-url': '/admin', 'x-rewrite-url': '/admin' } });
    expect(Object.values(app.seen.at(-1)?.headers ?? {})).not.toContain('/admin');
  });

  test('a guarded path is closed after each single command of a change', async ({ onTestFinished }) => {
    const rig = new Rig(program);
    const [app, other] = [rig.replica('app'), rig.replica('other')];
    const root = route('a.test', 'open', app);
    const login = (service: string, user: string) => ({ logins: [loginDigest(service, user)] });
    const plans = [
      [root, ruled(route('a.test/admin', 'one', app), login('one', 'a:1'))],
      [root, ruled(route('a.test/admin', 'one', app), { allowed: ['10.0.0.0/8'] })],
      [root, ruled(route('a.test/admin', 'two', other), login('two', 'b:2'))],
      [ruled(root, login('open', 'c:3'))],
      [root, ruled(route('a.test/admin', 'one', app), login('one', 'a:1'))],
      [route('a.test/admin', 'stopped')],
      [ruled(route('a.test/admin', 'stopped', app), { allowed: [] }), root],
      [route('b.test', 'open', app)],
    ];
    await rig.apply([route('b.test', 'open', app)]);
    const worker = await rig.workerPid();
    const { order } = CommandSocket.prototype;
    const spy = vi.spyOn(CommandSocket.prototype, 'order');
    onTestFinished(() => spy.mockRestore());
    const agent = rig.agent();
    spy.mockImplementation(async function (this: CommandSocket, ...words) {
      const answer = await order.apply(this, words);
      await rig.ask('a.test/admin', { agent });
      await rig.ask('a.test/%61dmin', { agent });
      return answer;
    });
    for (const plan of plans) {
      await rig.apply(plan);
    }
    expect(spy.mock.calls.length).toBeGreaterThan(plans.length);
    expect([...app.seen, ...other.seen]).toEqual([]);
    expect(await rig.workerPid()).toBe(worker);
  });

  test('one more user or range costs one command, however many there are', async ({ onTestFinished }) => {
    const rig = new Rig(program);
    const routesOf = (count: number) => {
      const numbers = Array.from({ length: count }, (_, at) => at);
      const logins = numbers.map((at) => loginDigest('web', `user:${at}`));
      const allowed = numbers.map((at) => `10.0.${at}.0/24`);
      return [ruled(route('a.test', 'web'), { logins, allowed }), ...manyRoutes('more')];
    };
    await rig.apply(routesOf(200));
    const spy = vi.spyOn(CommandSocket.prototype, 'order');
    onTestFinished(() => spy.mockRestore());
    await rig.apply(routesOf(201));
    expect(spy.mock.calls.map(([command]) => command.split(' ')[2])).toEqual(['logins.map', 'allowed.map']);
  });

  test('a kept connection to an old worker meets the new guard', async () => {
    const rig = new Rig(program);
    const site = ruled(route('a.test', 'web', rig.replica('web')), { servesHttp: true });
    await rig.apply([site]);
    const agents = [rig.agent(), rig.agent(() => rig.tcp(80))];
    await Promise.all(agents.map((agent) => rig.ask('a.test', { agent })));
    await rig.apply([site, ...manyRoutes('more')]);
    await rig.apply([ruled(site, { servesHttp: true, logins: [] })]);
    for (const agent of agents) {
      expect(await rig.ask('a.test', { agent })).toMatchObject({ status: 401, reused: true });
    }
  });

  test('HAProxy never starts from files that lack a confirmed guard', async () => {
    const rig = new Rig(program, { watchMs: 600_000 });
    const site = route('a.test', 'web', rig.replica('web'));
    const locked = [ruled(site, { logins: [] })];
    await rig.apply([site]);
    await rig.apply(locked);
    await rig.crash();
    expect(rig.driver.status()).toEqual({ state: 'off' });
    await rig.apply(locked);
    await rig.crash();
    expect(await rig.who('a.test')).toBe(401);
  });
});
