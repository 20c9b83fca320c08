// A container that misuses its name server harms neither the daemon, whose process answers, nor its memory.
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, type Socket, connect, createServer } from 'node:net';
import { decode, encode, streamDecode, streamEncode } from 'dns-packet';
import { afterEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { check, raw } from '../../../shared/system_calls/libc.ts';
import { homeNamespace } from '../../kernel/namespace.ts';
import { encodeSocketAddress } from '../../kernel/sockets/socket.ts';
import { serviceOf, viewOf } from '../test/views.ts';
import { Resolver } from './resolver.ts';
import { Upstream } from './upstream.ts';

const HOST = '127.0.0.1';
const PORT = 15_353;
const [AF_INET, SOCK_RAW, IPPROTO_UDP] = [2, 3, 17];
const UDP_HEADER_BYTES = 8;
/** One answer takes 8 kB: some hundreds of them fill the buffers of a connection. */
const crowd = Array.from({ length: 500 }, (_, index) => ({
  id: `m${index}`,
  host: 1,
  address: `10.6.${1 + (index >> 8)}.${index & 255}`,
}));
const view = viewOf([], 'back', '10.6.0.0/16', [serviceOf('web', '10.6.0.2', crowd)]);

describe('a name server that its container misuses', () => {
  let resolver: Resolver | undefined;
  let looks = 0;

  afterEach(() => resolver?.close());

  function open(servers: readonly string[], port = 53): void {
    looks = 0;
    const upstream = new Upstream({ clock: systemClock }, { namespace: homeNamespace(), port });
    const views = () => {
      looks += 1;
      return [view];
    };
    const dependencies = { clock: systemClock, log: silentLogger, upstream, views, isComplete: () => true };
    resolver = new Resolver(dependencies, {
      namespace: homeNamespace(),
      address: HOST,
      port: () => PORT,
      servers: async () => servers,
    });
    resolver.open();
  }

  const question = (name: string) => ({
    type: 'query' as const,
    id: 7,
    flags: 0x100,
    questions: [{ type: 'A' as const, name }],
  });

  async function ask(name: string): Promise<string> {
    const socket = createSocket('udp4');
    try {
      socket.send(encode(question(name)), PORT, HOST);
      const [data] = (await once(socket, 'message', { signal: AbortSignal.timeout(5_000) })) as [Buffer];
      return (decode(data) as { readonly rcode?: string }).rcode ?? '';
    } finally {
      socket.close();
    }
  }

  it.each(['255.255.255.255', 'ff02::1'])(
    'answers SERVFAIL if there is no route to the upstream server %s',
    async (server) => {
      open([server]);
      expect(await ask('example.com')).toBe('SERVFAIL');
      expect(await ask('web')).toBe('NOERROR');
    },
  );

  it.each(['0000', '0002ffff', `000c${'00'.repeat(12)}`])(
    'answers SERVFAIL if the upstream server sends %s by tcp',
    async (hex) => {
      const server = createServer((socket) => socket.end(Buffer.from(hex, 'hex')));
      server.listen(0, HOST);
      await once(server, 'listening');
      open([HOST], (server.address() as AddressInfo).port);
      const client = connect(PORT, HOST);
      try {
        client.write(streamEncode(question('example.com')));
        const [data] = (await once(client, 'data', { signal: AbortSignal.timeout(5_000) })) as [Buffer];
        expect(streamDecode(data)).toMatchObject({ id: 7, rcode: 'SERVFAIL' });
      } finally {
        client.destroy();
        server.close();
      }
    },
  );

  it.runIf(process.getuid?.() === 0)('ignores a query from port 0, and answers others', async () => {
    open([]);
    const query = encode(question('web'));
    const header = Buffer.alloc(UDP_HEADER_BYTES);
    header.writeUInt16BE(PORT, 2);
    header.writeUInt16BE(UDP_HEADER_BYTES + query.length, 4);
    const datagram = Buffer.concat([header, query]);
    const fd = check(raw.socket(AF_INET, SOCK_RAW, IPPROTO_UDP), 'socket', 'raw');
    const target = encodeSocketAddress(HOST, 0);
    check(raw.connect(fd, target, target.length), 'connect', HOST);
    check(raw.send(fd, datagram, datagram.length, 0), 'send', HOST);
    raw.close(fd);
    expect(await ask('web')).toBe('NOERROR');
  });

  it('pauses for a client that does not read, and answers everything once it reads', async () => {
    const questions = 1_500;
    open([]);
    const client: Socket = connect(PORT, HOST);
    client.pause();
    await once(client, 'connect');
    client.write(Buffer.concat(Array.from({ length: questions }, () => streamEncode(question('tasks.web')))));
    let before: number;
    do {
      before = looks;
      await systemClock.sleep(200);
    } while (looks !== before || looks === 0);
    expect(looks).toBeLessThan(questions);
    let answers = 0;
    let received = Buffer.alloc(0);
    for await (const chunk of client) {
      received = Buffer.concat([received, chunk as Buffer]);
      while (received.length >= 2 && received.length >= 2 + received.readUInt16BE(0)) {
        received = received.subarray(2 + received.readUInt16BE(0));
        answers += 1;
      }
      if (answers === questions) {
        break;
      }
    }
    expect([answers, looks]).toEqual([questions, questions]);
  });
});
