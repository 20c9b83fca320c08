// What the real HAProxy logs, and which closed ports it finds.
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { AccessLog } from '../access_log/access_log.ts';
import { HaproxyDriver } from '../driver.ts';
import { ALL_PROGRAMS, basic, canRun, loginDigest, manyRoutes, PORT, Rig, route, ruled } from './rig.ts';

/** Gives the rig a driver with a log. Sizes and durations are left out of the lines. */
async function logOf(rig: Rig, program: string) {
  const lines: string[] = [];
  const lost: string[] = [];
  const dependencies = { clock: systemClock, log: silentLogger };
  const accessLog = new AccessLog({
    ...dependencies,
    keeper: {
      name: () => undefined,
      add: (service, _time, text) => lines.push(`${service} ${text.replace(/ \d+B \d+ms/, '')}`),
      noteLost: (count, reason) => count > 0 && lost.push(`${count}: ${reason}`),
    },
  });
  const options = { directory: rig.directory, program, hostNamespace: rig.host, watchMs: 20 };
  rig.driver = new HaproxyDriver({ ...dependencies, accessLog }, options);
  await rig.driver.start();
  return { lines, lost, accessLog };
}

describe.each(ALL_PROGRAMS)('%s', (program) => {
  const test = it.runIf(canRun(program));

  test('each request has one line, with its reason and without its secrets', async () => {
    const rig = new Rig(program);
    const { lines, accessLog } = await logOf(rig, program);
    const web = rig.replica('t1');
    const liar = rig.replica('t2');
    liar.server.prependListener('request', ({ socket }) => socket.end('no HTTP\r\n\r\n'));
    await rig.apply([
      route('a.test', 'web', web),
      route('*.b.test', 'any', web),
      route('none.test', 'none'),
      route('liar.test', 'liar', liar),
      route('shut.test', 'shut', { taskId: 't3', address: '127.0.9.9', port: 81 }),
      ruled(route('quiet.test', 'quiet', web), { isLogged: false }),
      ruled(route('office.test', 'office', web), { allowed: ['192.0.2.0/24'] }),
      ruled(route('stage.test/app', 'stage', web), {
        logins: [loginDigest('stage', 'an na:hunter2')],
        stripsPrefix: true,
      }),
    ]);
    await rig.ask('a.test/cart?token=hunter2', { headers: { cookie: 'id=hunter2', ...basic('hunter2:') } });
    await rig.ask('a.test/close', { method: 'POST' });
    await rig.ask('x.b.test/');
    await rig.ask('x.b.test/close');
    await rig.status('GET /caf\xc3\xa9\x9b HTTP/1.1\r\nHost: a.test');
    await rig.status('GET / HTTP/1.1\r\nHost: a.test', rig.tcp(80));
    await rig.status('GET / HTTP/1.1\r\nHost: a.test\r\nContent-Length: x');
    for (const host of ['none', 'liar', 'shut', 'quiet', 'unknown', 'office']) {
      await rig.ask(`${host}.test/`);
    }
    await rig.ask('stage.test/app/x', { headers: basic('hunter2:wrong') });
    await rig.ask('stage.test/app/x', { headers: basic('an na:hunter2') });
    const expected = [
      'web 127.0.0.1 GET a.test /cart 200 t1 -',
      'web 127.0.0.1 POST a.test /close 502 the replica closed without an answer',
      'any 127.0.0.1 GET x.b.test /close 502 the replica closed without an answer',
      'any 127.0.0.1 GET x.b.test / 200 t1 -',
      'web 127.0.0.1 GET a.test /caf%C3%A9%9B 400 t1 -',
      'web 127.0.0.1 GET a.test / 308 - -',
      'web 127.0.0.1 - a.test - 400 - - the request is not valid HTTP',
      'none 127.0.0.1 GET none.test / 503 - - no replica serves',
      'liar 127.0.0.1 GET liar.test / 502 t2 - the replica gave an invalid answer',
      'shut 127.0.0.1 GET shut.test / 503 t3 - the connection was refused on port 81',
      "office 127.0.0.1 GET office.test / 403 - - the client's address is not allowed",
      'stage 127.0.0.1 GET stage.test /app/x 401 - - the login is missing or wrong',
      'stage 127.0.0.1 GET stage.test /app/x 200 t1 an%20na',
    ];
    // Version 3.0 does not name a replica that closes a kept connection.
    const found = () => lines.map((line) => line.replace(/(?<=close 502) \S+ -/, '')).sort();
    await expect.poll(found).toEqual(expected.sort());
    expect(accessLog.latencies().get('quiet')?.counts).toContain(1);
    await expect.poll(() => rig.driver.closedPorts()).toEqual([{ taskId: 't3', port: 81, isLasting: false }]);
  });

  test('requests on a kept connection are logged, and so is the 502 of a repeat', async () => {
    const rig = new Rig(program);
    const { lines } = await logOf(rig, program);
    const web = rig.replica('t1');
    web.server.prependListener('request', ({ url }, response) => {
      response.statusCode = url === '/fail' ? 500 : 200;
    });
    await rig.apply([route('*.a.test', 'web', web), route('none.test', 'none')]);
    const agent = rig.agent();
    for (const address of ['x.a.test/1', 'x.a.test/fail', 'unknown.test/', 'none.test/', 'x.a.test/2']) {
      await rig.ask(address, { agent });
    }
    await rig.ask('x.a.test/3', { agent, method: 'POST' });
    const close = () => rig.ask('x.a.test/close', { agent });
    await close().catch(close);
    const expected = [
      'web 127.0.0.1 GET x.a.test /1 200 t1 -',
      'web 127.0.0.1 GET x.a.test /fail 500 t1 -',
      'none 127.0.0.1 GET none.test / 503 - - no replica serves',
      'web 127.0.0.1 GET x.a.test /2 200 t1 -',
      'web 127.0.0.1 POST x.a.test /3 200 t1 -',
      'web 127.0.0.1 GET x.a.test /close 502 the replica closed without an answer',
    ];
    const found = () => lines.map((line) => line.replace(/(?<=close 502) \S+ -/, '')).sort();
    await expect.poll(found).toEqual(expected.sort());
  });

  test('lines wait while skeind is down, and those that are lost are counted', async () => {
    const rig = new Rig(program);
    const routes = [route('a.test', 'web', rig.replica('t1')), route('b.test', 'none')];
    const before = await logOf(rig, program);
    await rig.apply(routes);
    await rig.ask('a.test/before');
    await expect.poll(() => before.lines).toHaveLength(1);
    const connections = () => rig.socket.ask('show fd');
    expect(await connections()).toContain('/skeind');
    await rig.driver.stop();
    // Version 3.0 learns of the end only when it writes, and does not count the lines of that write.
    await rig.ask('a.test/uncounted');
    await expect.poll(connections).not.toContain('/skeind');
    // More than the ring holds.
    const long = `GET /${'x'.repeat(900)} HTTP/1.1\r\nHost: b.test\r\n\r\n`;
    const count = 4_500;
    await rig.status(`${long.repeat(count - 1)}${long.trimEnd()}`, rig.tcp(80));
    const { lines, lost } = await logOf(rig, program);
    await rig.apply(routes);
    await expect.poll(() => lines.length).toBeGreaterThan(1_000);
    // HAProxy tells of the loss with its next line.
    await expect.poll(async () => (await rig.who('a.test/next')) && lost.length).toBeGreaterThan(0);
    const dropped = () => lost.reduce((sum, loss) => sum + Number.parseInt(loss, 10), 0);
    await expect
      .poll(() => lines.filter((line) => line.startsWith('none')).length + dropped())
      .toBeGreaterThanOrEqual(count);

    const socket = await rig.websocket('a.test');
    await rig.apply([...routes, ...manyRoutes('more')]);
    expect(lost.at(-1)).toBe('1: they were open during a reload of HAProxy');
    socket.close();
    await once(socket, 'close');
    await rig.ask('a.test/after');
    await expect.poll(() => lines.at(-1)).toContain('/after');
  });

  test('a replica is no longer named once it listens', async () => {
    const rig = new Rig(program);
    await rig.apply([route('a.test', 'web')]);
    await rig.apply([route('a.test', 'web', { taskId: 'slow', address: '127.0.9.9', port: PORT })]);
    await expect
      .poll(() => rig.driver.closedPorts())
      .toEqual([{ taskId: 'slow', port: PORT, isLasting: false }]);
    rig.replica('slow', '127.0.9.9');
    await expect.poll(() => rig.driver.closedPorts()).toEqual([]);
  });
});
