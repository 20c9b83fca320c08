// gRPC and TLS towards the replicas, and messages at the edge of HTTP, through the real HAProxy.
import { once } from 'node:events';
import { createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2';
import { createServer as createHttpsServer } from 'node:https';
import { createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import * as grpc from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished } from 'vitest';
import { selfSigned } from '../../../test/support/self_signed.ts';
import { openSocket } from '../../kernel/sockets/socket.ts';
import type { ProxyReplica } from '../api.ts';
import { ALL_PROGRAMS, canRun, certificate, hasHttp2, manyRoutes, PORT, Rig, route, ruled } from './rig.ts';

const CODEC = { serialize: (text: string) => Buffer.from(text), deserialize: String };

function listening(rig: Rig, server: Server): ProxyReplica {
  const replica = { taskId: 'own', address: '127.0.3.1', port: PORT };
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket.on('error', () => undefined)));
  server.listen({ fd: openSocket(rig.sandbox, 'tcp', replica.address, PORT) });
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) {
      socket.destroy();
    }
  });
  return replica;
}

/** Echoes each message. It ends a call with a trailer, and with an error if there was no message. */
function grpcReplica(rig: Rig): ProxyReplica {
  const server = new grpc.Server();
  const chat = (call: grpc.ServerDuplexStream<string, string>) => {
    const trailers = new grpc.Metadata();
    call.on('data', (text: string) => {
      if (text.startsWith('!')) {
        call.emit('error', { code: grpc.status.ABORTED });
        return;
      }
      trailers.set('last', text.slice(0, 10));
      call.write(text);
    });
    call.on('end', () =>
      trailers.get('last').length > 0
        ? call.end(trailers)
        : call.emit('error', { code: grpc.status.NOT_FOUND }),
    );
  };
  server.register('/test/Chat', chat, CODEC.serialize, CODEC.deserialize, 'bidi');
  const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure());
  onTestFinished(() => server.forceShutdown());
  return listening(
    rig,
    createServer((socket) => injector.injectConnection(socket)),
  );
}

/** grpc-js cannot connect within a namespace, so a unix socket leads there. */
async function grpcClient(rig: Rig, host: string): Promise<grpc.Client> {
  const path = join(rig.root, 'relay');
  const relay = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .pipe(rig.tcp(443))
      .pipe(socket),
  );
  await once(relay.listen(path), 'listening');
  const credentials = grpc.credentials.createSsl(null, null, null, { rejectUnauthorized: false });
  const client = new grpc.Client(`unix:${path}`, credentials, {
    'grpc.ssl_target_name_override': host,
    'grpc.default_authority': host,
    'grpc.enable_http_proxy': 0,
  });
  onTestFinished(() => {
    client.close();
    relay.close();
  });
  return client;
}

function chat(client: grpc.Client) {
  const call = client.makeBidiStreamRequest('/test/Chat', CODEC.serialize, CODEC.deserialize);
  const status = new Promise<grpc.StatusObject>((resolve) =>
    call.on('error', () => undefined).on('status', resolve),
  );
  const say = async (text: string) => {
    call.write(text);
    return (await once(call, 'data'))[0];
  };
  const end = () => {
    call.resume().end();
    return status;
  };
  return { say, end, status, stream: call };
}

describe.each(ALL_PROGRAMS)('%s', (program) => {
  const test = it.runIf(canRun(program));

  test('gRPC has streams and trailers, also through a reload', async () => {
    const rig = new Rig(program);
    const plain = route('g.w.test', 'rpc', grpcReplica(rig));
    const routes = [ruled(plain, { protocol: 'grpc' })];
    const certificates = [await certificate('wild', '*.w.test')];
    await rig.apply([plain], { certificates });
    await rig.apply(routes, { certificates });
    const client = await grpcClient(rig, 'g.w.test');
    const call = chat(client);
    expect(await call.say('one')).toBe('one');
    await rig.apply([...routes, ...manyRoutes('more')], { certificates });
    expect(await call.say('x'.repeat(1e6))).toHaveLength(1e6);
    const { code, metadata } = await call.end();
    expect([code, metadata.get('last')]).toEqual([grpc.status.OK, ['xxxxxxxxxx']]);
    expect((await chat(client).end()).code).toBe(grpc.status.NOT_FOUND);

    for (const greetings of [[], ['hello']]) {
      for (let round = 0; round < 10; round += 1) {
        const refused = chat(client);
        await Promise.all(greetings.map(refused.say));
        refused.stream.resume().write('!');
        refused.stream.write('x'.repeat(round * 50_000));
        expect.soft((await refused.status).code, `${greetings} ${round}`).toBe(grpc.status.ABORTED);
      }
    }

    const other = rig.tls({ servername: 'other.w.test', protocols: ['h2', 'http/1.1'] });
    await once(other, 'secureConnect');
    expect(other.alpnProtocol).toBe(hasHttp2(program) ? 'h2' : 'http/1.1');
    await rig.apply(
      routes.map((one) => ruled(one, { protocol: 'grpc', logins: [] })),
      { certificates },
    );
    expect((await chat(client).end()).code).toBe(grpc.status.UNAUTHENTICATED);
  });

  test.each(['application/grpc', 'text/plain'])(
    'a request of %s that a gRPC replica drops is never refused, which would repeat it',
    async (type) => {
      const rig = new Rig(program);
      let arrivals = 0;
      const server = createHttp2Server().on('stream', (stream: ServerHttp2Stream, headers) => {
        arrivals += 1;
        stream.on('error', () => undefined);
        if (headers[':path'] === '/') {
          stream.resume().respond({ ':status': 200 }, { endStream: true });
        } else if (headers[':path'] === '/reset') {
          stream.destroy(new Error('reset'));
        } else {
          stream.session?.destroy();
        }
      });
      await rig.apply([ruled(route('a.test', 'rpc', listening(rig, server)), { protocol: 'grpc' })]);
      const session = rig.http2();
      const ask = (path: string, bytes: number) =>
        new Promise((resolve) => {
          const stream = session.request({ ':path': path, ':method': 'POST', 'content-type': type });
          stream.on('response', (headers) => resolve(headers[':status']));
          stream.on('error', () => undefined).on('close', () => resolve(`reset ${stream.rstCode}`));
          stream.resume().end(Buffer.alloc(bytes));
        });
      // Version 2.6 refuses a request that is still on its way when the replica drops it.
      const large = hasHttp2(program) ? 2e6 : 0;
      const ends = [];
      for (let round = 0; round < 10; round += 1) {
        for (const path of ['/reset', '/close']) {
          expect(await ask('/', 0)).toBe(200);
          ends.push(await ask(path, round % 2 === 0 ? 0 : large));
        }
      }
      expect(ends).toEqual(Array(20).fill(502));
      expect(arrivals).toBe(40);
    },
  );

  test('a replica with TLS gets the name of the host', async () => {
    const rig = new Rig(program);
    const server = createHttpsServer(await selfSigned('replica'), ({ socket }, response) => {
      response.end((socket as TLSSocket).servername);
    });
    const plain = route('*.w.test', 'web', listening(rig, server));
    await rig.apply([plain]);
    const worker = await rig.workerPid();
    await rig.apply([ruled(plain, { protocol: 'https' })]);
    expect([await rig.who('x.w.test'), await rig.who('y.w.test')]).toEqual(['x.w.test', 'y.w.test']);
    expect(await rig.workerPid()).toBe(worker);
  });

  test('odd messages pass, but none whose end is unclear', async () => {
    const rig = new Rig(program);
    const cookies = 'Set-Cookie: a=b\r\n'.repeat(110);
    const answer = `HTTP/1.1 200 OK\r\n${cookies}Powered By: me\r\nTransfer-Encoding : chunked\r\nContent-Length: 2\r\n\r\nok`;
    let received = '';
    const server = createServer((socket) => {
      socket.on('data', (chunk) => {
        received += chunk.toString('latin1');
        if (received.endsWith('\r\n\r\n')) {
          socket.write(answer);
        }
      });
    });
    await rig.apply([ruled(route('a.test', 'web', listening(rig, server)), { servesHttp: true })]);
    const start = 'POST / HTTP/1.1\r\nHost: a.test\r\n';
    const unclear = [
      'Transfer-Encoding : chunked',
      'Transfer-Encoding\t: chunked',
      'X\r\nTransfer-Encoding: chunked',
      'X\nContent-Length: 5',
      'Content-Length\0: 5',
      'X: \0',
      ': x\r\nContent-Length: 5',
      'Transfer-Encoding: xchunked',
      'Content-Length: 0\r\nContent-Length: 5',
      'Content-Length: +5',
    ];
    for (const lines of unclear) {
      for (const socket of [rig.tls(), rig.tcp(80)]) {
        const all = await rig.raw(`${start}${lines}\r\n\r\n${start}Connection: close\r\n\r\n`, socket);
        expect.soft(all.match(/HTTP\/1.1 \d+/g), lines).toEqual([expect.stringMatching(/ (400|501)$/)]);
      }
    }
    expect(received).toBe('');

    const many = Array.from({ length: 110 }, (_, at) => `x-${at}: 1`).join('\r\n');
    for (const lines of [many, `cookie: a=${'x'.repeat(40_000)}`]) {
      expect(await rig.status(`GET /caf\xc3\xa9?{a|b} HTTP/1.1\r\nHost: a.test\r\n${lines}`)).toBe(200);
      expect(received).toContain(lines);
    }
    expect(received).toContain('GET /caf\xc3\xa9?{a|b} ');
    const { body, headers } = await rig.ask('a.test');
    expect([body, headers['set-cookie']?.length]).toEqual(['ok', 110]);
  });
});
