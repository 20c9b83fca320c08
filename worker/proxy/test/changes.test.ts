// Changes to the real HAProxy while it has connections.
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { identifyProcess } from '../../runtime/host/process_identity.ts';
import { canRun, certificate, echo, hasHttp2, manyRoutes, PROGRAMS, Rig, route } from './rig.ts';

const ROUNDS = process.env['SKEIN_LONG_TESTS'] ? 18 : 5;
const patiently = () => AbortSignal.timeout(30_000);

describe.each(PROGRAMS)('%s', (program) => {
  const test = it.runIf(canRun(program));

  test('changes and a restart of skeind keep every connection', async () => {
    const rig = new Rig(program);
    const web = route('a.test', 'web', rig.replica('web'));
    const [one, two] = [rig.replica('one'), rig.replica('two')];
    await rig.apply([web]);
    const worker = await rig.workerPid();
    const agent = rig.agent();
    await rig.ask('a.test', { agent });
    const websocket = await rig.websocket('a.test');
    const sessions = hasHttp2(program) ? [rig.http2()] : [];
    await Promise.all(sessions.map((session) => once(session, 'connect')));

    await rig.apply([web, route('b.test', 'b', one), route('c.test', 'c', one)]);
    await rig.replaceDriver(async () => expect(await rig.who('b.test')).toBe('one'));
    expect(rig.driver.status()).toEqual({ state: 'serving' });
    await rig.apply([web, route('b.test', 'b', two)], { certificates: [await certificate('new', 'a.test')] });

    expect([await rig.who('b.test'), await rig.who('b.test'), await rig.who('c.test')]).toEqual([
      'two',
      'two',
      404,
    ]);
    expect(await rig.subject('a.test')).toBe('new');
    expect(await rig.workerPid()).toBe(worker);
    expect(await rig.ask('a.test', { agent })).toMatchObject({ body: 'web', reused: true });
    expect(await echo(websocket)).toBe('web');
    for (const session of sessions) {
      expect(await text(session.request())).toBe('web');
    }
    await expect.poll(() => rig.socket.ask('show servers state')).not.toContain('one_');
  });

  test.each([0, 70])(
    'a replica is idle when its last request has ended, with %i new services',
    async (count) => {
      const rig = new Rig(program);
      const [old, next] = [rig.replica('old'), rig.replica('next')];
      const other = route('b.test', 'other', rig.replica('other'));
      await rig.apply([route('a.test', 'web', old), other]);
      const worker = await rig.workerPid();
      const websocket = await rig.websocket('b.test');
      const agent = rig.agent(() => rig.tls({ address: '::1' }));
      const [getter, holder] = [rig.agent(), rig.agent()];
      await Promise.all([agent, getter, holder].map((one) => rig.ask('a.test', { agent: one })));
      const held = rig.who('a.test/hold', { agent: holder });
      await expect.poll(() => old.held.length).toBe(1);

      await rig.apply([...manyRoutes('more', count), route('a.test', 'web', next), other]);
      expect((await rig.workerPid()) === worker).toBe(count === 0);
      expect(await rig.ask('a.test', { agent, method: 'POST', body: 'x' })).toMatchObject({
        body: 'next',
        reused: true,
      });
      expect(next.seen[0]?.headers['x-forwarded-for']).toBe('::1');
      expect(await rig.ask('a.test', { agent: getter })).toMatchObject({ body: 'next', reused: true });
      await expect(rig.driver.idle('old', AbortSignal.timeout(150))).rejects.toThrow('timeout');
      await rig.replaceDriver();
      await expect(rig.driver.idle('old', AbortSignal.timeout(150))).rejects.toThrow('timeout');
      old.held[0]?.end('end');
      await rig.driver.idle('old', patiently());
      expect(await held).toBe('data: 1\n\nend');
      expect(await echo(websocket)).toBe('other');
    },
  );

  test('a request in flight outlasts the move of its route, and its removal', async () => {
    const rig = new Rig(program);
    const replicas = [rig.replica('old'), rig.replica('next')];
    const answers = [];
    for (const replica of replicas) {
      await rig.apply([route('a.test', replica.taskId, replica)]);
      answers.push(rig.who('a.test/hold'));
      await expect.poll(() => replica.held.length).toBe(1);
    }
    await rig.apply([route('b.test', 'other')], { certificates: [] });
    expect(await rig.who('a.test')).toBe(404);
    for (const { taskId, held } of replicas) {
      await expect(rig.driver.idle(taskId, AbortSignal.timeout(150))).rejects.toThrow('timeout');
      held[0]?.end('end');
      await rig.driver.idle(taskId, patiently());
    }
    expect(await Promise.all(answers)).toEqual(['data: 1\n\nend', 'data: 1\n\nend']);
  });

  test('no request fails while replicas and certificates are replaced, and HAProxy reloads', async ({
    signal,
  }) => {
    const rig = new Rig(program);
    let replica = rig.replica('r');
    await rig.apply([route('a.test', 'web', replica)]);
    const outcomes = new Set<unknown>();
    let isDone = false;
    const post = { method: 'POST', body: 'x' };
    const questions = [
      post,
      { ...post, agent: rig.agent() },
      { ...post, agent: rig.agent() },
      { agent: rig.agent() },
    ];
    const clients = questions.map(async (question) => {
      while (!isDone && !signal.aborted) {
        outcomes.add(await rig.ask('a.test', question).then(({ status }) => status, String));
      }
    });
    try {
      for (let round = 0; round < ROUNDS; round += 1) {
        const old = replica;
        replica = rig.replica(`r${round}`);
        const routes = [
          route('a.test', 'web', replica),
          ...(round % 3 === 1 ? manyRoutes(`s${round}x`, 70 + round) : []),
        ];
        await rig.apply(routes, { certificates: [await certificate('next', 'a.test')] });
        await rig.driver.idle(old.taskId, patiently());
        old.close();
      }
    } finally {
      isDone = true;
      await Promise.all(clients);
    }
    expect([...outcomes]).toEqual([200]);
  });

  test('a new service gets neither the replicas nor the counters of one that is gone', async () => {
    const rig = new Rig(program);
    await rig.apply([route('a.test', 'gone', rig.replica('gone'))]);
    await rig.ask('a.test');
    const counters = () => rig.driver.counters();
    await expect.poll(counters).toMatchObject([{ serviceName: 'gone', responses: { '2xx': 1 }, errors: 0 }]);
    await rig.replaceDriver();
    await rig.apply([route('a.test', 'new')]);
    expect(await rig.who('a.test')).toBe(503);
    await expect
      .poll(counters)
      .toMatchObject([{ serviceName: 'new', responses: { '2xx': 0, '5xx': 1 }, errors: 1 }]);
  });

  test('an exact certificate wins over a wildcard, and a removed one leaves no key', async () => {
    const rig = new Rig(program);
    const routes = [route('a.test', 'web')];
    const [wild, exact] = [await certificate('wild', '*.w.test'), await certificate('exact', 'x.w.test')];
    await rig.apply(routes, { certificates: [] });
    const worker = await rig.workerPid();
    await rig.apply(routes, { certificates: [wild, exact] });
    expect([await rig.subject('x.w.test'), await rig.subject('y.w.test')]).toEqual(['exact', 'wild']);
    await rig.apply(routes, { certificates: [exact] });
    expect(await rig.subject('y.w.test')).toBe('no certificate for this name');
    await rig.apply(routes, { certificates: [] });
    await expect.poll(() => readdirSync(rig.directory).join()).not.toMatch(/[0-9a-f]{32}\.pem/);
    expect(await rig.workerPid()).toBe(worker);
  });

  test('a bad certificate is named, and harms neither the others nor the one before it', async () => {
    const rig = new Rig(program);
    const routes = [route('a.test', 'web')];
    const [a, b] = [await certificate('a', 'a.test'), await certificate('b', 'b.test')];
    const wrongKey = `${b.pem.split('\n\n')[0]}\n${a.pem.split('\n\n')[1]}`;
    const failing = { state: 'failing', problem: expect.stringContaining('certificate of b.test') };
    await rig.apply(routes, { certificates: [{ ...b, pem: wrongKey }, a] });
    expect(rig.driver.status()).toMatchObject(failing);
    expect(await rig.subject('a.test')).toBe('a');
    await rig.apply(routes, { certificates: [a, b] });
    expect(rig.driver.status()).toEqual({ state: 'serving' });
    for (const pem of [wrongKey, 'no PEM', b.pem.repeat(100)]) {
      await rig.apply([...routes, ...manyRoutes('more')], { certificates: [a, { ...b, pem }] });
      expect(rig.driver.status()).toMatchObject(failing);
      expect(JSON.stringify(rig.driver.status())).not.toContain('BEGIN');
      expect(await rig.subject('b.test')).toBe('b');
    }
  });

  test('the files follow the commands, so a reload by hand loses nothing', async () => {
    const rig = new Rig(program);
    await rig.apply([route('a.test', 'web')]);
    const worker = await rig.workerPid();
    await rig.apply([route('b.test', 'b', rig.replica('b'))], {
      certificates: [await certificate('new', 'a.test')],
    });
    await expect
      .poll(() => readFileSync(join(rig.directory, 'routes.map'), 'utf8'))
      .toMatch(/^b.test\/ b1\|.*\n$/);
    await rig.driver.stop();
    process.kill(rig.masterPid(), 'SIGUSR2');
    await expect.poll(() => identifyProcess(worker)).toBeUndefined();
    expect([await rig.who('b.test'), await rig.subject('a.test')]).toEqual(['b', 'new']);
  });
});
