// A container that is a name server itself (dnsmasq, CoreDNS, Pi-hole) can use port 53 of all its addresses, and still
// resolves names at 127.0.0.11. Root only.
import { createSocket } from 'node:dgram';
import { closeSync } from 'node:fs';
import { createServer, Socket } from 'node:net';
import { type Packet, decode, encode, streamDecode, streamEncode } from 'dns-packet';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { canTakeDescriptors } from '../../kernel/process/descriptor.ts';
import { connectSocket, openSocket } from '../../kernel/sockets/socket.ts';
import { spawnProcess } from '../../kernel/process/spawn.ts';
import { Fabric, call, callUdp, identityOf, sh } from './fabric.ts';
import { requestOf, serviceOf, viewOf } from './views.ts';

const never = new AbortController().signal;
const NET = 'netd53000001';
const SERVER = '127.0.0.11';
/** So many addresses do not fit into a datagram, and take several segments of a stream. */
const crowd = Array.from({ length: 5_000 }, (_, index) => ({
  id: `m${index}`,
  host: 1,
  address: `10.9.${1 + (index >> 8)}.${index & 255}`,
}));
const question = (name: string) => ({
  type: 'query' as const,
  id: 7,
  flags: 0x100,
  questions: [{ type: 'A' as const, name }],
});

describe.runIf(process.getuid?.() === 0)('a container with a name server of its own', () => {
  const fabric = new Fabric(1);
  const view = () => viewOf(fabric.hosts, NET, '10.9.0.0/16', [serviceOf('web', '10.9.0.2', crowd)]);
  const request = requestOf('own530000001', [[NET, '10.9.0.11']]);
  let path = '';

  beforeAll(async () => {
    await fabric.start();
    const { plane } = fabric.host(1);
    plane.setView(view());
    path = (await plane.attach(request, never)).netnsPath;
  });

  afterAll(() => fabric.destroy());

  /** Uses a connected socket, which accepts answers from port 53 only. */
  function askUdp(name: string): Promise<Packet> {
    const socket = createSocket('udp4');
    return new Promise<Packet>((resolve, reject) => {
      socket.on('error', reject);
      socket.on('message', (data) => resolve(decode(data)));
      socket.bind({ fd: openSocket(path, 'udp', '0.0.0.0', 0) });
      socket.connect(53, SERVER, () => socket.send(encode(question(name))));
    }).finally(() => socket.close());
  }

  function askTcp(name: string): Promise<Packet> {
    const socket = new Socket({ fd: connectSocket(path, SERVER, 53) });
    return new Promise<Packet>((resolve, reject) => {
      let received = Buffer.alloc(0);
      socket.on('error', reject);
      socket.on('data', (chunk: Buffer) => {
        received = Buffer.concat([received, chunk]);
        if (received.length >= 2 && received.length >= 2 + received.readUInt16BE(0)) {
          resolve(streamDecode(received));
        }
      });
      socket.write(streamEncode(question(name)));
    }).finally(() => socket.destroy());
  }

  async function namesAreTold(): Promise<void> {
    expect((await askUdp('web')).answers).toMatchObject([{ data: '10.9.0.2' }]);
    expect((await askTcp('web')).answers).toMatchObject([{ data: '10.9.0.2' }]);
    // As many as fit into a message by tcp.
    expect((await askTcp('tasks.web')).answers?.length).toBeGreaterThan(4_000);
  }

  it.each(['0.0.0.0', '::'])('it can use port 53 of %s, and names resolve at 127.0.0.11', async (address) => {
    const tcp = createServer((socket) => socket.end('own'));
    const udp = createSocket(address === '::' ? 'udp6' : 'udp4');
    try {
      tcp.listen({ fd: openSocket(path, 'tcp', address, 53) });
      udp.on('message', (_, from) => udp.send('own', from.port, from.address));
      udp.bind({ fd: openSocket(path, 'udp', address, 53) });
      await namesAreTold();
      for (const own of ['127.0.0.1', '10.9.0.11']) {
        expect([await call(path, own, 53), await callUdp(path, own, 53)]).toEqual(['own', 'own']);
      }
    } finally {
      tcp.close();
      udp.close();
    }
  });

  it("the kernel tracks none of the container's connections for this", () => {
    expect(sh(path, 'cat /proc/sys/net/netfilter/nf_conntrack_count').trim()).toBe('0');
  });

  it('checksums are correct if the loopback verifies them', async () => {
    sh(path, 'ethtool -K lo tx off');
    await namesAreTold();
  });

  it('a firewall of the container sees port 53 and valid connections', async () => {
    const rules = [
      'ct state invalid drop',
      'ct state established accept',
      'meta l4proto { tcp, udp } th dport 53 accept',
    ];
    sh(path, 'nft add table ip own');
    sh(path, "nft 'add chain ip own out { type filter hook output priority 0; policy drop; }'");
    sh(path, rules.map((rule) => `nft add rule ip own out '${rule}'`).join(' && '));
    await namesAreTold();
    sh(path, 'nft delete table ip own');
  });

  it.runIf(canTakeDescriptors())('sockets of an older daemon, at port 53 itself, still work', async () => {
    const host = fabric.host(1);
    await host.plane.stop();
    sh(path, 'nft delete table ip skein-dns');
    const sockets = (['udp', 'tcp'] as const).map((kind) => openSocket(path, kind, SERVER, 53));
    const keeper = spawnProcess({
      file: 'sleep',
      args: ['60'],
      env: {},
      give: new Map(sockets.map((fd, at) => [7 + at, fd])),
    });
    try {
      sockets.forEach(closeSync);
      host.plane = fabric.makePlane(host.namespace, host.execRoot);
      await host.plane.start();
      host.plane.setIdentity(identityOf(host));
      host.plane.setView(view());
      await host.plane.readopt([{ ...request, kept: { pid: keeper.pid, descriptors: [7, 8] } }]);
      await namesAreTold();
      expect(sh(path, 'nft list ruleset')).toBe('');
    } finally {
      keeper.kill('SIGKILL');
    }
  });
});
