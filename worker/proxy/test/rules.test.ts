// The rules of a domain in the real HAProxy, but for the guards.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { HEADERS_MAX_BYTES, PAGE_MAX_BYTES } from '../rules/answers.ts';
import {
  ALL_PROGRAMS,
  basic,
  canRun,
  echo,
  loginDigest,
  manyRoutes,
  Rig,
  redirect,
  route,
  ruled,
} from './rig.ts';

const HSTS = { name: 'Strict-Transport-Security', value: 'max-age=60; preload' };

describe.each(ALL_PROGRAMS)('%s', (program) => {
  const test = it.runIf(canRun(program));

  test('a redirect keeps the path and query, and plain HTTP is served where it is asked for', async () => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    const plain = { agent: rig.agent(() => rig.tcp(80)) };
    const routes = [ruled(route('a.test', 'web', web), { servesHttp: true }), route('*.a.test', 'any', web)];
    await rig.apply(routes, { redirects: [redirect('www.a.test', route('a.test', 'web'))] });
    for (const way of [{}, plain]) {
      expect(await rig.ask('WWW.a.test:8/x%20y?z=1', way)).toMatchObject({
        status: 308,
        location: 'https://a.test/x%20y?z=1',
      });
    }
    expect([await rig.who('a.test', plain), await rig.who('x.a.test', plain)]).toEqual(['web', 308]);
    expect(web.seen.at(-1)?.headers['x-forwarded-proto']).toBe('http');
    await rig.apply(routes);
    expect(await rig.who('www.a.test')).toBe('web');
  });

  test('the replica gets the path without the prefix, and the prefix in a header', async () => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    const addresses = ['a.test', 'a.test/api/', 'a.test/v1.+,(x)/b'];
    await rig.apply(addresses.map((address) => ruled(route(address, 'web', web), { stripsPrefix: true })));
    const expected = {
      '/api': ['/', '/api'],
      '/api?x=/api': ['/?x=/api', '/api'],
      '/api/api/a|b%2F?q': ['/api/a|b%2F?q', '/api'],
      '/v1.+,(x)/b/c/': ['/c/', '/v1.+,(x)/b'],
      '/apis': ['/apis', undefined],
    };
    for (const [path, seen] of Object.entries(expected)) {
      await rig.ask(`a.test${path}`, { headers: { 'x-forwarded-prefix': '/forged' } });
      expect([web.seen.at(-1)?.url, web.seen.at(-1)?.headers['x-forwarded-prefix']]).toEqual(seen);
    }
  });

  test("headers are set and removed, also in the proxy's own answers", async () => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    web.server.prependListener('request', (_, response) => {
      response.setHeader('server', 'app').setHeader('x-frame-options', ['one', 'two']);
    });
    const headers = [HSTS, { name: 'Server', value: '' }, { name: 'X-Frame-Options', value: 'DENY' }];
    const site = ruled(route('a.test', 'web', web), { headers, servesHttp: true });
    const others = [
      route('b.test', 'bare', web),
      ruled(route('login.test', 'login', web), { headers, logins: [] }),
      ruled(route('allow.test', 'allow', web), { headers, allowed: [] }),
      ruled(route('stopped.test', 'stopped'), { headers }),
    ];
    await rig.apply([route('a.test', 'web', web)]);
    const worker = await rig.workerPid();
    // Its service has no route, and its guards are not those of the redirect.
    const lent = ruled(route('a.test', 'lent'), { headers, logins: [], allowed: [] });
    await rig.apply([site, ...others], {
      redirects: [redirect('www.test', site), redirect('old.test', lent)],
    });
    const expected = {
      'a.test/close': 502,
      'a.test': 200,
      'www.test': 308,
      'old.test': 308,
      'login.test': 401,
      'allow.test': 403,
      'stopped.test': 503,
    };
    for (const [address, status] of Object.entries(expected)) {
      const answer = await rig.ask(address);
      expect(answer).toMatchObject({
        status,
        headers: { 'strict-transport-security': HSTS.value, 'x-frame-options': 'DENY' },
      });
      expect(answer.headers).not.toHaveProperty('server');
    }
    expect((await rig.ask('b.test')).headers).toMatchObject({ server: 'app', 'x-frame-options': 'one, two' });
    for (const host of ['a.test', 'www.test']) {
      const plain = await rig.ask(host, { agent: rig.agent(() => rig.tcp(80)) });
      expect(plain.headers).toMatchObject({ 'x-frame-options': 'DENY' });
      expect(plain.headers).not.toHaveProperty('strict-transport-security');
    }
    expect(await rig.workerPid()).toBe(worker);

    const websocket = await rig.websocket('a.test');
    const large = { name: 'X-Large', value: 'x'.repeat(HEADERS_MAX_BYTES - 20) };
    await rig.apply([ruled(site, { headers: [large] })]);
    web.server.removeAllListeners('request').on('request', (_, response) => response.end('x'.repeat(1e6)));
    expect(await rig.ask('a.test')).toMatchObject({ status: 200, headers: { 'x-large': large.value } });
    expect(await echo(websocket)).toBe('web');
  });

  test('a cookie keeps a client at its replica for as long as that serves', async () => {
    const rig = new Rig(program);
    const replicas = ['one', 'two', 'three'].map((name) => rig.replica(name));
    const sticky = (...some: typeof replicas) => ruled(route('a.test', 'web', ...some), { isSticky: true });
    await rig.apply([sticky(...replicas)]);
    const first = await rig.ask('a.test');
    const [line = ''] = first.headers['set-cookie'] ?? [];
    expect(line).toMatch(/^skein-web=[0-9A-F]{32}; Path=\/; HttpOnly; SameSite=Lax; Secure$/);
    const headers = { cookie: `a=b; ${line.split(';')[0]}; c=d` };
    const expectStuck = async () => {
      for (let round = 0; round < 4; round += 1) {
        const answer = await rig.ask('a.test', { headers });
        expect([answer.body, answer.headers['set-cookie']]).toEqual([first.body, undefined]);
      }
    };
    await expectStuck();
    await rig.apply([...manyRoutes('more'), sticky(...replicas.toReversed())]);
    await expectStuck();

    replicas.find(({ taskId }) => taskId === first.body)?.close();
    const rest = replicas.filter(({ taskId }) => taskId !== first.body);
    for (const planned of [replicas, rest]) {
      await rig.apply([sticky(...planned)]);
      const answer = await rig.ask('a.test', { headers });
      expect(answer.status).toBe(200);
      expect(answer.headers['set-cookie']).toEqual([expect.not.stringContaining(line)]);
    }
  });

  test("a service without a serving replica shows skein's page or its own", async () => {
    const rig = new Rig(program);
    const page = `<h1>Zurück um 12</h1>\n${'x'.repeat(PAGE_MAX_BYTES - 30)}`;
    const headers = [{ name: 'Content-Security-Policy', value: 'x'.repeat(HEADERS_MAX_BYTES - 40) }];
    const routes = [route('a.test', 'web'), ruled(route('b.test', 'own'), { page, headers })];
    await rig.apply(routes.slice(0, 1));
    await rig.apply(routes);
    const worker = await rig.workerPid();
    await rig.replaceDriver();
    await rig.apply(routes);
    expect(await rig.ask('a.test')).toMatchObject({ status: 503, body: expect.stringContaining('starting') });
    expect(await rig.ask('b.test')).toMatchObject({
      status: 503,
      body: page,
      headers: { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-store' },
    });
    expect(await rig.workerPid()).toBe(worker);
    await rig.apply([route('b.test', 'own')]);
    expect((await rig.ask('b.test')).body).toContain('starting');
  });

  test('a header that would break the answer is named, and the guards hold', async () => {
    const rig = new Rig(program);
    const site = route('a.test', 'web', rig.replica('web'));
    for (const [name = '', value = ''] of [
      ['X-A', 'a\r\nb: c'],
      ['Content-Length', '1'],
      ['a b', 'c'],
    ]) {
      await rig.apply([ruled(site, { headers: [{ name, value }], allowed: ['no range'] })]);
      expect(rig.driver.status()).toMatchObject({ problem: expect.stringContaining(name), servesRest: true });
      expect(await rig.who('a.test')).toBe(403);
    }
  });

  test('headers, pages, prefixes and passwords stay text in commands and files', async () => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    const pieces = [...' \t;\\#"\'$,(){}@*|-%:é', '<<', '%[src]', '$PATH', '\\1', ';clear map logins.map;'];
    const texts = fc.string({ unit: fc.constantFrom(...pieces), minLength: 1, maxLength: 8 });
    const names = fc.string({ unit: fc.constantFrom(..."!#$%&'*+.^_`|~-a"), minLength: 1, maxLength: 4 });
    const samples = await fc.sample(fc.record({ text: texts, name: names }), { seed: 1, numRuns: 25 });
    const prefixOf = (text: string) => `/${encodeURI(text).replaceAll('#', '%23')}`;
    const pageOf = (text: string) => `${text}\n\n\0${text}\r\n`;
    const routesOf = (mark: string) =>
      samples.flatMap(({ text, name }, at) => [
        ruled(route(`h${at}.test${prefixOf(text)}`, `h${at}`, web), {
          headers: [{ name, value: `${mark}${text}.` }],
          logins: [loginDigest(`h${at}`, `${mark}:${text}`)],
          stripsPrefix: true,
        }),
        ruled(route(`p${at}.test`, `p${at}`), { page: pageOf(text) }),
      ]);
    // First from the files, then by commands.
    const workers = new Set<number>();
    for (const mark of ['a', 'b']) {
      await rig.apply(routesOf(mark));
      workers.add(await rig.workerPid());
      expect(rig.driver.status()).toEqual({ state: 'serving' });
      const agent = rig.agent();
      for (const [at, { text, name }] of samples.entries()) {
        const headers = basic(`${mark}:${text}`);
        const answer = await rig.ask(`h${at}.test${prefixOf(text)}/x`, { agent, headers });
        expect(Buffer.from(String(answer.headers[name]), 'latin1').toString(), name).toBe(`${mark}${text}.`);
        expect(web.seen.at(-1), text).toMatchObject({
          url: '/x',
          headers: { 'x-forwarded-prefix': prefixOf(text) },
        });
        expect((await rig.ask(`p${at}.test`, { agent })).body).toBe(pageOf(text));
      }
    }
    expect(workers.size).toBe(1);
  });
});
