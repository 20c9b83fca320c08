// The host's side in a namespace of its own: forwarding between its links, and published ports that lead into networks.
// Root only.
import { createSocket } from 'node:dgram';
import { closeSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { createNamespace, removeNamespace } from '../../kernel/namespace.ts';
import { openSocket } from '../../kernel/sockets/socket.ts';
import { ask, call, callUdp, sh } from '../test/fabric.ts';
import { HostSide } from './host_side.ts';

const identity = { nodeId: 'h1', overlayIndex: 1, vtepAddress: '192.0.2.1', dataPathPort: 4789 };
const NET = 'nethostside1';

describe.runIf(process.getuid?.() === 0)("the host's side", { timeout: 30_000 }, () => {
  let directory = '';
  let path = '';
  let host: HostSide;
  const neighbours: string[] = [];
  const sockets: number[] = [];

  /** Adds a machine behind a new link of the host, with the host as its router. Its address ends with .2. */
  function addNeighbour(link: string, network: string): string {
    const namespace = join(directory, link);
    createNamespace(namespace);
    neighbours.push(namespace);
    sh(path, `ip link add ${link} type veth peer name eth0 netns ${namespace}`);
    sh(path, `ip address add ${network}.1/24 dev ${link} && ip link set ${link} up`);
    sh(namespace, `ip address add ${network}.2/24 dev eth0 && ip link set eth0 up`);
    sh(namespace, `ip route add default via ${network}.1`);
    return namespace;
  }

  const reaches = async (from: string, address: string): Promise<boolean> =>
    (await ask(from, `ping -c 1 -W 1 ${address}`)).ok;

  const open = (): HostSide =>
    new HostSide(
      { clock: systemClock, log: silentLogger },
      { hostNamespace: path, recordDirectory: join(directory, 'network') },
    );
  const published = (): string[] =>
    Array.from(
      sh(path, 'nft list map inet skein ports').matchAll(/(\w+ \. \d+) :/g),
      ([, port = '']) => port,
    );

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
    path = join(directory, 'host');
    createNamespace(path);
    // A new namespace forwards where the machine does, for example because Docker is installed.
    sh(path, 'echo 0 > /proc/sys/net/ipv4/ip_forward');
    host = open();
  });

  afterEach(async () => {
    await host.close();
    for (const fd of sockets.splice(0)) {
      closeSync(fd);
    }
    for (const namespace of [path, ...neighbours.splice(0)]) {
      removeNamespace(namespace);
    }
    rmSync(directory, { recursive: true, force: true });
  });

  it('does not make the host a router between its links if it did not forward before', async () => {
    const one = addNeighbour('one', '10.1.0');
    addNeighbour('two', '10.2.0');
    sh(path, 'ip link add virbr0 type bridge');
    await host.retain(new Set());
    expect(sh(path, 'nft list set inet skein legs')).not.toContain('virbr0');
    expect(sh(path, 'cat /proc/sys/net/ipv4/ip_forward').trim()).toBe('1');
    expect(await reaches(one, '10.1.0.1')).toBe(true);
    expect(await reaches(one, '10.2.0.2')).toBe(false);

    // A link that came later is meant to be reached, as a tunnel or a bridge of virtual machines.
    addNeighbour('later', '10.3.0');
    expect(await reaches(one, '10.3.0.2')).toBe(true);

    // The next daemon finds forwarding switched on, and still knows that skein did it.
    await host.close();
    host = open();
    await host.retain(new Set());
    expect(await reaches(one, '10.2.0.2')).toBe(false);
    expect(await reaches(one, '10.3.0.2')).toBe(true);
  });

  it('nor after its node left the swarm and joined another', async () => {
    const one = addNeighbour('one', '10.1.0');
    addNeighbour('two', '10.2.0');
    await host.retain(new Set());
    await host.destroy();
    await host.close();
    rmSync(join(directory, 'network'), { recursive: true, force: true });
    expect(await reaches(one, '10.2.0.2')).toBe(false);
    host = open();
    await host.retain(new Set());
    expect(await reaches(one, '10.2.0.2')).toBe(false);
  });

  it('leaves a host that forwards already as it is', async () => {
    const one = addNeighbour('one', '10.1.0');
    addNeighbour('two', '10.2.0');
    sh(path, 'echo 1 > /proc/sys/net/ipv4/ip_forward');
    await host.retain(new Set());
    expect(await reaches(one, '10.2.0.2')).toBe(true);
  });

  it("never forwards the cluster's own ports into a network", async () => {
    const { inside } = host.transferOf(NET);
    const port = (protocol: 'tcp' | 'udp', number: number) => ({ protocol, published: number, to: inside });
    host.setIdentity(identity);
    const ports = [port('tcp', 2377), port('tcp', 4789), port('udp', 4789), port('udp', 4790)];
    await host.setPorts(NET, ports, []);
    expect(published()).toEqual(['tcp . 2377', 'tcp . 4789']);

    // The node becomes a manager.
    host.setIdentity({ ...identity, managerPort: 2377 });
    await expect.poll(published).toEqual(['tcp . 4789']);
    expect(host.problems).toEqual([
      "port 2377/tcp of this host is the cluster's own, and leads to no service: publish another",
      "port 4789/udp of this host is the cluster's own, and leads to no service: publish another",
      "port 4790/udp of this host is the cluster's own, and leads to no service: publish another",
    ]);

    // The next daemon knows the reserved ports before a manager sends its identity.
    await host.close();
    host = open();
    await host.retain(new Set([NET]));
    expect(published()).toEqual(['tcp . 4789']);
  });

  it('leaves a port to the first of a process and a service, also after a restart', async () => {
    const { inside } = host.transferOf(NET);
    const ports = [22, 80].map(
      (number) => ({ protocol: 'tcp', published: number, to: inside, isMesh: true }) as const,
    );
    sockets.push(openSocket(path, 'tcp', '0.0.0.0', 22));
    await host.setPorts(NET, ports, []);
    expect(published()).toEqual(['tcp . 80']);
    sockets.push(openSocket(path, 'tcp', '0.0.0.0', 80));
    await host.close();
    host = open();
    await host.check();
    await host.setPorts(NET, ports, []);
    expect(published()).toEqual(['tcp . 80']);
    expect(host.problems).toEqual([
      expect.stringContaining('port 22/tcp belongs to a process of this host'),
      expect.stringContaining('port 80/tcp leads to a service'),
    ]);
  });

  it.each(['127.0.0.53', '127.0.0.1'])(
    'reaches its own name server at %s although a service publishes port 53',
    async (address) => {
      sh(path, 'ip link set lo up');
      const { inside } = host.transferOf(NET);
      const ports = (['tcp', 'udp'] as const).map((protocol) => ({ protocol, published: 53, to: inside }));
      await host.setPorts(NET, ports, []);
      expect(published()).toEqual(['tcp . 53', 'udp . 53']);
      const tcp = createServer((socket) => socket.end('own'));
      const udp = createSocket('udp4');
      try {
        tcp.listen({ fd: openSocket(path, 'tcp', address, 53) });
        udp.on('message', (_, from) => udp.send('own', from.port, from.address));
        udp.bind({ fd: openSocket(path, 'udp', address, 53) });
        expect([await call(path, address, 53), await callUdp(path, address, 53)]).toEqual(['own', 'own']);
      } finally {
        tcp.close();
        udp.close();
      }
    },
  );
});
