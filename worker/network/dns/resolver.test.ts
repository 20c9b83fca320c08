// The name server of a container: its sockets, on loopback, with an upstream server of the test.
import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { connect, createServer, type Server } from 'node:net';
import { type Answer, type Packet, decode, encode, streamDecode, streamEncode } from 'dns-packet';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { canTakeDescriptors } from '../../kernel/process/descriptor.ts';
import { homeNamespace } from '../../kernel/namespace.ts';
import { openSocket } from '../../kernel/sockets/socket.ts';
import { spawnProcess } from '../../kernel/process/spawn.ts';
import { views } from '../test/named_views.ts';
import { Resolver, type ResolverOptions } from './resolver.ts';
import { Upstream } from './upstream.ts';

const PORT = 20_053 + (process.pid % 1000) * 2;
const UPSTREAM_PORT = PORT + 1;

describe('the server', () => {
  let resolver: Resolver;
  let upstreamUdp: UdpSocket;
  let upstreamTcp: Server;
  let answered = 0;
  let isComplete = true;

  beforeEach(() => {
    answered = 0;
    isComplete = true;
    const answersOf = (name: string): Answer[] =>
      Array.from({ length: name === 'large.example' ? 100 : 1 }, (_, index) => ({
        type: 'A' as const,
        name,
        ttl: 300,
        data: `192.0.2.${index + 1}`,
      }));
    const reply = (query: Packet, truncated: boolean): Packet => ({
      type: 'response',
      id: query.id ?? 0,
      flags: truncated ? 0x200 : 0,
      questions: query.questions ?? [],
      answers: answersOf(query.questions?.[0]?.name ?? '').slice(0, truncated ? 10 : undefined),
    });
    upstreamUdp = createSocket('udp4');
    upstreamUdp.on('message', (data, from) => {
      answered += 1;
      const query = decode(data);
      const name = query.questions?.[0]?.name ?? '';
      if (name !== 'silent.example') {
        upstreamUdp.send(encode(reply(query, name === 'large.example')), from.port, from.address);
      }
    });
    upstreamUdp.bind({ fd: openSocket(homeNamespace(), 'udp', '127.0.0.1', UPSTREAM_PORT) });
    upstreamTcp = createServer((socket) => {
      socket.on('error', () => socket.destroy());
      socket.on('data', (data: Buffer) => socket.end(streamEncode(reply(streamDecode(data), false))));
    });
    upstreamTcp.listen({ fd: openSocket(homeNamespace(), 'tcp', '127.0.0.1', UPSTREAM_PORT) });
    resolver = open(['127.0.0.1']);
  });

  afterEach(() => {
    resolver.close();
    upstreamUdp.close();
    upstreamTcp.close();
  });

  function open(servers: readonly string[], kept?: ResolverOptions['kept']): Resolver {
    const options = { namespace: homeNamespace(), port: UPSTREAM_PORT };
    const opened = new Resolver(
      {
        clock: systemClock,
        log: silentLogger,
        upstream: new Upstream({ clock: systemClock }, options),
        views: () => views,
        isComplete: () => isComplete,
      },
      {
        namespace: homeNamespace(),
        address: '127.0.0.1',
        port: () => PORT,
        servers: async () => servers,
        kept,
      },
    );
    opened.open();
    return opened;
  }

  function askUdp(name: string, extra: Partial<Packet> = {}): Promise<Packet & { truncated: boolean }> {
    const socket = createSocket('udp4');
    return new Promise<Packet & { truncated: boolean }>((resolve, reject) => {
      socket.on('error', reject);
      socket.on('message', (data) => {
        const packet = decode(data);
        resolve({ ...packet, truncated: packet.flag_tc });
      });
      const query = {
        type: 'query' as const,
        id: 7,
        flags: 0x100,
        questions: [{ type: 'A' as const, name }],
        ...extra,
      };
      socket.send(encode(query), PORT, '127.0.0.1');
    }).finally(() => socket.close());
  }

  function askTcp(name: string): Promise<Packet> {
    return new Promise((resolve, reject) => {
      const socket = connect(PORT, '127.0.0.1');
      let received = Buffer.alloc(0);
      socket.on('error', reject);
      socket.on('data', (chunk: Buffer) => {
        received = Buffer.concat([received, chunk]);
        if (received.length >= 2 && received.length >= 2 + received.readUInt16BE(0)) {
          socket.destroy();
          resolve(streamDecode(received));
        }
      });
      socket.write(streamEncode({ type: 'query', id: 9, flags: 0x100, questions: [{ type: 'A', name }] }));
    });
  }

  const data = (packet: Packet): unknown[] =>
    (packet.answers ?? []).map((answer) => 'data' in answer && answer.data);

  it('answers what the cluster knows by udp and tcp, with a time to live of seconds', async () => {
    const packet = await askUdp('web');
    expect(packet).toMatchObject({ id: 7, answers: [{ name: 'web', ttl: 5, data: '10.5.0.2' }] });
    expect(data(await askTcp('db'))).toEqual(['10.5.0.20']);
    expect(answered).toBe(0);
  });

  it('forwards all other names', async () => {
    expect(data(await askUdp('example.com'))).toEqual(['192.0.2.1']);
    expect(data(await askTcp('example.com'))).toEqual(['192.0.2.1']);
  });

  it('passes on a truncated answer by udp, and the whole answer by tcp', async () => {
    const cut = await askUdp('large.example');
    expect([cut.truncated, data(cut).length]).toEqual([true, 10]);
    expect(data(await askTcp('large.example'))).toHaveLength(100);
  });

  it('answers for sixty tasks with what fits by plain udp, and with all by EDNS and by tcp', async () => {
    const plain = await askUdp('tasks.crowd');
    expect([plain.truncated, data(plain).length]).toEqual([true, 30]);
    const wide = await askUdp('tasks.crowd', {
      additionals: [
        {
          type: 'OPT',
          name: '.',
          udpPayloadSize: 4_096,
          extendedRcode: 0,
          ednsVersion: 0,
          flags: 0,
          flag_do: false,
          options: [],
        },
      ],
    });
    expect([wide.truncated, data(wide).length]).toEqual([false, 60]);
    expect(data(await askTcp('tasks.crowd'))).toHaveLength(60);
    expect(answered).toBe(0);
  });

  it('answers SERVFAIL if no server listens', async () => {
    resolver.close();
    upstreamUdp.close();
    upstreamUdp = createSocket('udp4');
    resolver = open(['127.0.0.1']);
    expect(await askUdp('example.com')).toMatchObject({ rcode: 'SERVFAIL' });
    resolver.close();
    resolver = open([]);
    expect(await askUdp('example.com')).toMatchObject({ rcode: 'SERVFAIL' });
  });

  it('starts although a process of the container took its port while no daemon ran', async () => {
    resolver.close();
    const taken = createSocket('udp4');
    await new Promise<void>((resolve) => taken.bind(PORT, '127.0.0.1', resolve));
    resolver = open([]);
    expect(resolver.descriptors).toEqual([]);
    await new Promise<void>((resolve) => taken.close(resolve));
  });

  it('answers names of the cluster while many other queries wait in vain', async () => {
    const flood = Array.from({ length: 150 }, () => askUdp('silent.example'));
    expect(data(await askUdp('web'))).toEqual(['10.5.0.2']);
    expect(new Set((await Promise.all(flood)).map((packet) => 'rcode' in packet && packet.rcode))).toEqual(
      new Set(['SERVFAIL']),
    );
  });

  it('answers SERVFAIL while upstream is silent, and recovers', async () => {
    expect(await askUdp('silent.example')).toMatchObject({ rcode: 'SERVFAIL' });
    expect(await askUdp('silent.example')).toMatchObject({ rcode: 'SERVFAIL' });
    expect(data(await askUdp('example.com'))).toEqual(['192.0.2.1']);
  });

  it.runIf(canTakeDescriptors())(
    'queries wait for the next daemon in sockets that another process keeps',
    async () => {
      const keeper = spawnProcess({
        file: 'sleep',
        args: ['60'],
        env: {},
        give: new Map(resolver.descriptors.map((fd, at) => [7 + at, fd])),
      });
      try {
        resolver.close();
        const waiting = [askUdp('web'), askTcp('db')];
        resolver = open(['127.0.0.1'], { pid: keeper.pid, descriptors: [7, 8] });
        expect((await Promise.all(waiting)).map(data)).toEqual([['10.5.0.2'], ['10.5.0.20']]);
        // Sockets that are lost are opened again.
        resolver.close();
        keeper.kill('SIGKILL');
        await keeper.exited;
        resolver = open(['127.0.0.1'], { pid: keeper.pid, descriptors: [7, 8] });
        expect(data(await askUdp('web'))).toEqual(['10.5.0.2']);
      } finally {
        keeper.kill('SIGKILL');
      }
    },
  );

  it('queries wait until the views of all networks are known, and are not forwarded meanwhile', async () => {
    resolver.close();
    isComplete = false;
    resolver = open(['127.0.0.1']);
    resolver.viewsChanged();
    const waiting = [askUdp('web'), askTcp('db')];
    const early = await Promise.race([...waiting, systemClock.sleep(300, new AbortController().signal)]);
    expect([early, answered]).toEqual([undefined, 0]);
    isComplete = true;
    resolver.viewsChanged();
    expect((await Promise.all(waiting)).map(data)).toEqual([['10.5.0.2'], ['10.5.0.20']]);
    resolver.close();
    isComplete = false;
    resolver = open(['127.0.0.1']);
  });

  it('a flood by udp is answered at a limited rate, and the rest is lost', async () => {
    const flooder = createSocket('udp4');
    const query = encode({ type: 'query', id: 1, flags: 0x100, questions: [{ type: 'A', name: 'web' }] });
    let answers = 0;
    flooder.on('message', () => {
      answers += 1;
    });
    const began = systemClock.monotonic();
    for (let sent = 0; sent < 20_000; sent += 50) {
      for (let one = 0; one < 50; one += 1) {
        flooder.send(query, PORT, '127.0.0.1');
      }
      await new Promise((resolve) => setImmediate(resolve));
    }
    const seconds = (systemClock.monotonic() - began) / 1_000;
    expect(answers).toBeGreaterThan(500);
    // Queries that the kernel had accepted before the sockets were muted are answered, too.
    expect(answers).toBeLessThanOrEqual(1_000 + 2_000 * seconds + 1_000);
    flooder.close();
    // After the flood, the container gets answers at once.
    await systemClock.sleep(300, new AbortController().signal);
    expect(data(await askUdp('web'))).toEqual(['10.5.0.2']);
  });

  it('a flood by tcp is answered at a limited rate to its end', async () => {
    const flood = connect(PORT, '127.0.0.1');
    const question = streamEncode({
      type: 'query' as const,
      id: 3,
      flags: 0x100,
      questions: [{ type: 'A' as const, name: 'web' }],
    });
    const answerBytes = await new Promise<number>((resolve) => {
      flood.once('data', (first) => resolve(first.length));
      flood.write(question);
    });
    let bytes = 0;
    flood.on('data', (chunk) => {
      bytes += chunk.length;
    });
    flood.on('error', () => flood.destroy());
    const began = systemClock.monotonic();
    flood.write(Buffer.concat(Array.from({ length: 5_000 }, () => question)));
    await expect.poll(() => bytes).toBe(5_000 * answerBytes);
    expect(systemClock.monotonic() - began).toBeGreaterThan(1_500);
    flood.destroy();
  });

  it('answers a thousand queries, fifty at a time', async () => {
    for (let batch = 0; batch < 20; batch += 1) {
      const answers = await Promise.all(Array.from({ length: 50 }, () => askUdp('web')));
      expect(answers.flatMap(data)).toEqual(Array(50).fill('10.5.0.2'));
    }
  });
});
