// What clients and replicas see of the real HAProxy.
import { once } from 'node:events';
import type { Writable } from 'node:stream';
import { promisify } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { HEALTH_PATH } from '../rules/well_known.ts';
import {
  ALL_PROGRAMS,
  basic,
  canRun,
  certificate,
  echo,
  hasHttp2,
  loginDigest,
  manyRoutes,
  PORT,
  type Question,
  Rig,
  redirect,
  route,
  ruled,
} from './rig.ts';

/** More than the buffers on the way hold. */
const UPLOAD = 'x'.repeat(5_000_000);
const DROPPED = ['/close', '/reset', '/cut'];
const CLIENTS = { h2: http2Client, 'http/1.1': keptClient };

describe.each(ALL_PROGRAMS)('%s', (program) => {
  const test = it.runIf(canRun(program));
  const protocols = hasHttp2(program) ? (['h2', 'http/1.1'] as const) : (['http/1.1'] as const);

  test('a request goes to its host and its longest path of whole segments', async () => {
    const rig = new Rig(program);
    const routes = [
      route('a.test', 'web', rig.replica('web')),
      route('a.test/api/v2/', 'v2', rig.replica('v2', '::1')),
      route('a.test/api', 'api', rig.replica('api')),
      route('*.w.test', 'any', rig.replica('any')),
      route('empty.w.test', 'empty'),
    ];
    const expected = {
      'a.test': 'web',
      'A.Test.:443/api': 'api',
      'a.test/api?x=/v2': 'api',
      'a.test/apis': 'web',
      'a.test/API': 'web',
      'a.test/api/v2': 'v2',
      'a.test/api/v22': 'api',
      [`a.test/api/v2/${'x'.repeat(12_000)}`]: 'v2',
      'x.w.test/y': 'any',
      'x.y.w.test': 404,
      'w.test': 404,
      'a.test.other': 404,
      'empty.w.test': 503,
    };
    // First by commands, then from the files.
    for (const before of [routes.slice(0, 1), []]) {
      await rig.apply(before);
      await rig.apply(routes);
      await expect.poll(() => rig.driver.status()).toEqual({ state: 'serving' });
      for (const [address, answer] of Object.entries(expected)) {
        expect(await rig.who(address), address.slice(0, 30)).toBe(answer);
      }
    }
    expect(await rig.who('a.test', { headers: { host: 'a.test/api' } })).toBe(400);
  });

  test('port 80 redirects, and answers challenges from the thumbprint', async () => {
    const rig = new Rig(program);
    const routes = [route('a.test/app', 'web')];
    const plain = { agent: rig.agent(() => rig.tcp(80)) };
    const challenge = 'a.test/.well-known/acme-challenge/to-k_en';
    for (const thumbprint of ['first', '-second_', '', 'third']) {
      await rig.apply(routes, { thumbprint });
      expect(await rig.who(challenge, plain)).toBe(thumbprint === '' ? 404 : `to-k_en.${thumbprint}`);
    }
    expect(await rig.who(`${challenge}<b>`, plain)).toBe(404);
    expect(await rig.who('other.test', plain)).toBe(404);
    expect(await rig.ask('a.test:80/app?x=1', plain)).toMatchObject({
      status: 308,
      location: 'https://a.test/app?x=1',
    });
  });

  test("the replica gets the client's address, whatever the client claims", async () => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    await rig.apply([route('a.test', 'web', web)]);
    const names =
      'X-Forwarded-For X_Forwarded_For X-Forwarded-Proto X-Forwarded-Host X-Forwarded-Prefix X-Real-IP Forwarded Client-IP True-Client-IP Proxy';
    const headers = Object.fromEntries(names.split(' ').map((name) => [name, 'claimed']));
    for (const address of ['127.0.0.1', '::1']) {
      await rig.ask('a.test', { headers, agent: rig.agent(() => rig.tls({ address })) });
      expect(web.seen.at(-1)?.headers).toEqual({
        host: 'a.test',
        'x-forwarded-for': address,
        'x-real-ip': address,
        'x-forwarded-proto': 'https',
        'x-forwarded-host': 'a.test',
      });
    }
  });

  test('HTTP/2 is offered only by a version that never has an upload repeated', async () => {
    const rig = new Rig(program);
    await rig.apply([route('a.test', 'web')]);
    const socket = rig.tls({ protocols: ['h2', 'http/1.1'] });
    await once(socket, 'secureConnect');
    expect(socket.alpnProtocol).toBe(protocols[0]);
  });

  test('event streams, websockets and large uploads pass', async () => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    await rig.apply([route('a.test', 'web', web)]);
    const client = rig.tls();
    client.write('GET /hold HTTP/1.1\r\nHost: a.test\r\n\r\n');
    await expect.poll(() => String(client.read())).toContain('data: 1\n\n');
    if (hasHttp2(program)) {
      const events = rig.http2().request({ ':path': '/hold' });
      expect(String((await once(events, 'data'))[0])).toBe('data: 1\n\n');
    }
    expect(await echo(await rig.websocket('a.test'))).toBe('web');
    expect(await rig.who('a.test', { method: 'POST', body: Buffer.alloc(50_000_000) })).toBe('web');
    expect(web.seen.at(-1)?.bytes).toBe(50_000_000);
  });

  /** Two replicas, and a way to leave open connections: from a client, and to both replicas. */
  async function twoReplicas() {
    const rig = new Rig(program);
    const replicas = [rig.replica('one'), rig.replica('two')];
    await rig.apply([route('a.test', 'web', ...replicas)]);
    const warm = async (ask: Client) => {
      for (let count = 0; count < 4; count += 1) {
        expect(await ask('/')).toBe(200);
      }
    };
    /** Since the last call. */
    const arrivals = (path: string) =>
      replicas.flatMap(({ seen }) => seen.splice(0)).filter(({ url }) => url === path).length;
    return { rig, warm, arrivals };
  }

  test.each(protocols)(
    'a POST or a first GET by %s arrives once, and gets 502 for no answer',
    async (protocol) => {
      const { rig, warm, arrivals } = await twoReplicas();
      const kept = CLIENTS[protocol](rig);
      for (const path of DROPPED) {
        for (const isWarm of [false, true]) {
          const questions = [
            () => kept(path, 'amount=1'),
            () => CLIENTS[protocol](rig)(path, 'amount=1'),
            () => CLIENTS[protocol](rig)(path),
          ];
          for (const [at, question] of questions.entries()) {
            await (isWarm && warm(kept));
            expect([await question(), arrivals(path)], `${path} ${isWarm} ${at}`).toEqual([502, 1]);
          }
        }
      }
    },
  );

  test.each(protocols)('a later GET by %s arrives once, and its repeat gets 502', async (protocol) => {
    const { rig, warm, arrivals } = await twoReplicas();
    const ask = CLIENTS[protocol](rig);
    for (const path of DROPPED) {
      await warm(ask);
      const end = await ask(path).catch((error: NodeJS.ErrnoException) => error.code);
      expect([502, protocol === 'h2' ? 'ERR_HTTP2_STREAM_ERROR' : 'ECONNRESET'], path).toContain(end);
      expect(arrivals(path)).toBe(1);
      // By HTTP/2 it comes on the same connection. Version 3.0 answers 502 at once if that to the replica was new.
      if (end !== 502) {
        expect([await ask(path), arrivals(path)], path).toEqual([502, 1]);
      }
    }
  });

  test('only a GET or HEAD that follows an answer skips the router, and it meets the same rules', async () => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    const headers = [{ name: 'X-Frame-Options', value: 'DENY' }];
    const site = ruled(route('a.test/app', 'web', web), { headers, isSticky: true, stripsPrefix: true });
    const routes = [
      site,
      ruled(route('a.test/login', 'login', web), { headers, logins: [loginDigest('login', 'ann:x')] }),
      ruled(route('a.test/allow', 'allow', web), { allowed: ['192.0.2.0/24'] }),
      ruled(route('a.test/stopped', 'stopped'), { headers }),
    ];
    await rig.apply(routes, { redirects: [redirect('www.test', site)] });
    const routed = async () => Number((await rig.socket.stats('show stat router 1 -1'))[0]?.('stot'));
    const twice = async (address: string, question: Question) => {
      const agent = rig.agent();
      const ask = async () => {
        const before = await routed();
        const { status, body, headers: answered } = await rig.ask(address, { ...question, agent });
        const hops = (await routed()) - before;
        return { hops, status, body, headers: { ...answered, date: '' }, seen: web.seen.splice(0) };
      };
      const first = await ask();
      await rig.ask(`a.test${HEALTH_PATH}`, { agent });
      return [first, await ask()] as const;
    };
    const statuses = {
      'a.test/app/x?y': 200,
      'a.test/login': 200,
      'a.test/allow': 403,
      'a.test/stopped': 503,
      'a.test/app/../login': 400,
      'a.test/other': 404,
      'www.test/x': 308,
    };
    for (const [address, status] of Object.entries(statuses)) {
      const [first, later] = await twice(address, {
        headers: { ...basic('ann:x'), 'x-real-ip': '192.0.2.1' },
      });
      expect(first, address).toMatchObject({ status, hops: 1 });
      expect(later, address).toEqual({ ...first, hops: 0 });
    }
    for (const method of ['HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS']) {
      const [, later] = await twice('a.test/login', { method });
      expect(later, method).toMatchObject({ status: 401, hops: method === 'HEAD' ? 0 : 1 });
    }
    const first = 'GET /app HTTP/1.1\r\nHost: a.test\r\n\r\n';
    const odd =
      'GET /app HTTP/1.1\r\nHost: a.test\r\nTransfer-Encoding : chunked\r\nConnection: close\r\n\r\n';
    expect((await rig.raw(first + odd)).match(/(?<=HTTP\/1.1 )\d+/g)).toEqual(['200', '400']);
  });

  test.each(protocols)('an upload by %s gets the answer of a replica that refuses it', async (protocol) => {
    const rig = new Rig(program);
    await rig.apply([route('a.test', 'web', rig.replica('web'))]);
    const ends = new Set<unknown>();
    for (let round = 1; round <= 5; round += 1) {
      const upload = CLIENTS[protocol](rig)('/refuse', UPLOAD);
      ends.add(await upload.catch((error: NodeJS.ErrnoException) => error.code));
    }
    expect(ends).toContain(413);
    // By HTTP/1.1 the close of the connection may overtake the answer.
    expect(protocol === 'h2' ? [413] : [413, 'ECONNRESET', 'EPIPE']).toEqual(
      expect.arrayContaining([...ends]),
    );
  });

  test.each(protocols)('an upload by %s that its replica cuts arrives once', async (protocol) => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    await rig.apply([route('a.test', 'web', web)]);
    for (let round = 1; round <= 10; round += 1) {
      const ask = CLIENTS[protocol](rig);
      await ask('/');
      const end = await ask('/cut', UPLOAD).catch((error: NodeJS.ErrnoException) => error.code);
      // HTTP/1.1 can stop an upload only by closing its connection.
      expect(protocol === 'h2' ? [502] : [502, 'ECONNRESET', 'EPIPE']).toContain(end);
      expect(web.seen.filter(({ url }) => url === '/cut')).toHaveLength(round);
    }
  });

  test.each(protocols)('an upload by %s does not hang after its 502', async (protocol) => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    await rig.apply([route('a.test', 'web', web)]);
    const rest = Buffer.alloc(50_000_000);
    const length = UPLOAD.length + rest.length;
    const cutAfterFirstPart = async (upload: Writable) => {
      upload.on('error', () => undefined).write(UPLOAD);
      await expect.poll(() => web.seen[0]?.bytes).toBe(UPLOAD.length);
      web.server.closeAllConnections();
    };
    if (protocol === 'h2') {
      const session = rig.http2();
      const upload = session.request({ ':method': 'POST', 'content-length': length });
      await cutAfterFirstPart(upload);
      expect((await once(upload, 'response'))[0][':status']).toBe(502);
      await once(upload.resume().end(rest), 'close');
      expect((await once(session.request(), 'response'))[0][':status']).toBe(200);
    } else {
      const upload = rig.tls();
      upload.write(`POST / HTTP/1.1\r\nHost: a.test\r\nContent-Length: ${length}\r\n\r\n`);
      await cutAfterFirstPart(upload);
      expect(String((await once(upload, 'data'))[0])).toMatch(/^HTTP\/1.1 502/);
      await new Promise((resolve) => upload.write(rest, resolve));
    }
  });

  test('requests share their connections to an added replica', async () => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    const connections = new Set<unknown>();
    web.server.on('request', ({ socket }) => connections.add(socket));
    await rig.apply([route('a.test', 'web')]);
    await rig.apply([route('a.test', 'web', web)]);
    const agent = rig.agent();
    const reuses = async () => {
      await rig.ask('a.test', { agent });
      await rig.ask('a.test', { agent });
      return web.seen.length - connections.size;
    };
    await expect.poll(reuses).toBeGreaterThan(0);
    const open = promisify(web.server.getConnections.bind(web.server));
    await expect.poll(() => open()).toBe(0);
  });

  test('a dead replica is skipped until it listens again', async () => {
    const rig = new Rig(program);
    const [one, two] = [rig.replica('one'), rig.replica('two')];
    const post = () => rig.who('a.test', { method: 'POST', body: 'x' });
    await rig.apply([route('a.test', 'web', one)]);
    await rig.apply([route('a.test', 'web', one, two)]);
    two.close();
    for (let round = 0; round < 20; round += 1) {
      expect(await post()).toBe('one');
    }
    expect((await rig.driver.counters())[0]?.retries).toBeLessThan(9);
    rig.replica('two', two.address);
    await expect.poll(post).toBe('two');
  });

  test('a request waits for the only replica, which does not listen yet', async () => {
    const rig = new Rig(program);
    await rig.apply([route('a.test', 'web', { taskId: 'late', address: '127.0.2.1', port: PORT })]);
    await expect.poll(() => rig.socket.ask('show stat b0 4 -1')).toContain('DOWN');
    const answer = rig.who('a.test', { method: 'POST', body: 'x' });
    await expect.poll(async () => (await rig.driver.counters())[0]?.inFlight).toBe(1);
    rig.replica('late', '127.0.2.1');
    expect(await answer).toBe('late');
  });

  test('names and paths stay text in commands and files', async () => {
    const rig = new Rig(program);
    const [web, odd] = [rig.replica('web'), rig.replica('odd')];
    const usual = await certificate('usual', 'a.test');
    const pieces = [...' \t\n\r\0;\\#"\'$,(){}@*é', '<<', 'a', ';clear map routes.map;', '\nbackend b0\n'];
    const texts = fc.string({ unit: fc.constantFrom(...pieces), minLength: 1, maxLength: 6 });
    const samples = [...new Set(await fc.sample(texts, { seed: 1, numRuns: 40 }))];
    const base = route('a.test', 'web', web);
    const routes = samples.flatMap((text) => [
      route(`a.test/${text}`, text, { taskId: text, address: odd.address, port: PORT }),
      route(`${text}.x`, 'web', web),
      route('b.test', 'bad', { taskId: 'bad', address: text, port: PORT }),
    ]);
    const certificates = [{ names: ['a.test', ...samples], pem: `${samples.join('\n\n')}\n${usual.pem}` }];
    const expectAnswers = async (task: string) => {
      const agent = rig.agent();
      for (const text of samples) {
        expect(await rig.who(`a.test/${encodeURI(text).replaceAll('#', '%23')}`, { agent }), text).toBe(task);
      }
      expect(await rig.who('a.test', { agent })).toBe('web');
      agent.destroy();
    };
    await rig.apply([base]);
    const worker = await rig.workerPid();
    await rig.apply([base, ...routes], { certificates, thumbprint: samples.join('') });
    await expectAnswers('odd');
    expect(rig.driver.status()).toMatchObject({ problem: expect.stringContaining('is not valid') });
    await rig.apply([base]);
    await expectAnswers('web');
    expect(await rig.workerPid()).toBe(worker);
    await rig.apply([base, ...routes, ...manyRoutes('more')], { certificates });
    await expectAnswers('odd');
  });
});

/** Sends a GET, or a POST with the body, and resolves with the status. It never repeats a request. */
type Client = (path: string, body?: string) => Promise<unknown>;

function keptClient(rig: Rig): Client {
  const agent = rig.agent();
  return async (path, body) => {
    const post = body === undefined ? {} : { method: 'POST', body };
    return (await rig.ask(`a.test${path}`, { agent, ...post })).status;
  };
}

function http2Client(rig: Rig): Client {
  const session = rig.http2();
  return async (path, body) => {
    const stream = session.request({ ':path': path, ':method': body === undefined ? 'GET' : 'POST' });
    stream.on('error', () => undefined).end(body);
    const [headers] = await once(stream.resume(), 'response');
    return headers[':status'];
  };
}
