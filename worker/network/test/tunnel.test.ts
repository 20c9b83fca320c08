// Tunnels on different underlays: by IPv6, on another port, too small for IPv6, without a route to a peer, and with the
// port taken. Root only.
import { closeSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openSocket } from '../../kernel/sockets/socket.ts';
import { Fabric, ask, call, identityOf, sh, checkNetworks } from './fabric.ts';
import { type TestTask, requestOf, serviceOf, viewOf } from './views.ts';

const root = process.getuid?.() === 0;
const never = new AbortController().signal;
const NET = 'nettun000001';
const SIX = { subnet: 'fd00:9::/64', gateway: 'fd00:9::1' };
const tasks: readonly TestTask[] = [
  { id: 'taskt0000001', host: 1, address: '10.9.0.11' },
  { id: 'taskt0000002', host: 2, address: '10.9.0.12' },
];

describe.runIf(root)('tunnels', () => {
  let fabric: Fabric;

  beforeEach(() => {
    fabric = new Fabric(2);
  });
  afterEach(() => fabric.destroy());

  function view(addressOf: (index: number) => string, more = {}) {
    const hosts = fabric.hosts.map((host) => ({ ...host, address: addressOf(host.index) }));
    return viewOf(hosts, NET, '10.9.0.0/24', [serviceOf('web', '10.9.0.2', tasks)], { vni: 4107, ...more });
  }

  /** Attaches a task with a server on each host. Returns the tasks' namespaces. */
  async function attachAll(network: ReturnType<typeof view>): Promise<string[]> {
    const paths: string[] = [];
    for (const task of tasks) {
      const { plane } = fabric.host(task.host);
      plane.setView(network);
      const { netnsPath } = await plane.attach(requestOf(task.id, [[NET, task.address]]), never);
      fabric.serve(netnsPath, task.id, 80);
      paths.push(netnsPath);
    }
    return paths;
  }

  it('by IPv6 and on another port: nothing differs, and large packets pass', async () => {
    const addressOf = (index: number): string => `fd00:77:0::${index}`;
    for (const host of fabric.hosts) {
      sh(host.namespace, `ip address add ${addressOf(host.index)}/64 dev eth0 nodad`);
      await host.plane.start();
      const identity = { ...identityOf(host), vtepAddress: addressOf(host.index), dataPathPort: 4790 };
      host.plane.setIdentity(identity);
    }
    const [one = '', two = ''] = await attachAll(view(addressOf));
    expect(await call(one, '10.9.0.12', 80)).toBe('taskt0000002 10.9.0.11');
    expect(await call(two, '10.9.0.11', 80)).toBe('taskt0000001 10.9.0.12');
    expect((await ask(one, 'ping -c 1 -W 2 -M do -s 1402 10.9.0.12')).ok).toBe(true);
    expect((await ask(one, 'ping -c 1 -W 2 -M do -s 1403 10.9.0.12')).ok).toBe(false);
    for (const { plane } of fabric.hosts) {
      expect(await checkNetworks(plane)).toEqual({});
      expect((await plane.report()).flatMap(({ problems }) => problems)).toEqual([]);
    }
  });

  it('too small for IPv6: IPv4 works, the report says so, and IPv6 comes back with the space', async () => {
    fabric.setUnderlayMtu(1300);
    for (const host of fabric.hosts) {
      sh(host.namespace, 'ip link set eth0 mtu 1300');
    }
    await fabric.start();
    const network = view((index) => fabric.host(index).address, {
      subnets: [{ subnet: '10.9.0.0/24', gateway: '10.9.0.1' }, SIX],
    });
    const [one = ''] = await attachAll(network);
    expect(await call(one, '10.9.0.12', 80)).toContain('taskt0000002');
    const { plane, namespace } = fabric.host(1);
    const problems = async () => (await plane.report()).flatMap((report) => report.problems);
    expect(await problems()).toEqual([
      'no IPv6 here: packets of 1250 bytes fit the overlay, IPv6 needs 1280',
    ]);
    sh(namespace, 'ip link set eth0 mtu 1500');
    await checkNetworks(plane);
    expect(await problems()).toEqual([]);
    expect(sh(`${fabric.host(1).execRoot}/netns/net-${NET}`, 'ip -6 address show dev lo')).toContain(
      'fd00:9::1',
    );
  });

  it('on a link that loses its address for a moment, or gets another MTU: no interface is made again', async () => {
    fabric.setUnderlayMtu(1400);
    for (const { namespace } of fabric.hosts) {
      sh(namespace, 'ip link set eth0 mtu 1400');
    }
    await fabric.start();
    const [one = ''] = await attachAll(view((index) => fabric.host(index).address));
    const { plane, namespace, execRoot, address } = fabric.host(1);
    const linksOf = (path: string): string =>
      sh(path, "ip -o link | sed -E 's/^([0-9]+): ([^:@]+).* (mtu [0-9]+) .*/\\1 \\2 \\3/'");
    const links = (): string => [`${execRoot}/netns/net-${NET}`, one, namespace].map(linksOf).join('');
    const before = links();
    expect(before).toContain('vxlan0 mtu 1350');

    sh(namespace, `ip address del ${address}/24 dev eth0`);
    expect(await checkNetworks(plane)).toEqual({});
    expect(links()).toBe(before);

    sh(namespace, `ip address add ${address}/24 dev eth0 && ip link set eth0 mtu 1500`);
    await checkNetworks(plane);
    expect(links()).toBe(before.replaceAll('mtu 1350', 'mtu 1450').replaceAll('mtu 1400', 'mtu 1500'));
    expect(await checkNetworks(plane)).toEqual({});
  });

  it('without a route to a peer: the report names it', async () => {
    await fabric.start();
    const { plane } = fabric.host(1);
    plane.setView(view((index) => (index === 2 ? '203.0.113.2' : fabric.host(1).address)));
    const told = (await plane.report()).flatMap(({ problems }) => problems);
    expect(told).toEqual(['no route to 203.0.113.2, the data path address of node h2']);
  });

  it('behind a firewall: the report names the silent node, and what to open', async () => {
    await fabric.start();
    for (const { plane } of fabric.hosts) {
      plane.setView(viewOf(fabric.hosts, NET, '10.9.0.0/24', [], { vni: 4107, ingress: true }));
      plane.setView(viewOf(fabric.hosts, 'nettun000002', '10.10.0.0/24', [], { vni: 4108, internal: true }));
      await checkNetworks(plane);
    }
    const { plane } = fabric.host(1);
    const problems = async () => (await plane.report()).flatMap((report) => report.problems);
    expect(await problems()).toEqual([]);
    sh(
      fabric.host(2).namespace,
      'nft add table ip test && nft add chain ip test in "{ type filter hook input priority 0; }" && nft add rule ip test in udp dport 4789 counter drop',
    );
    const line = 'no answer from node h2 through the tunnel to 10.77.0.2: open 4789/udp between the hosts';
    expect(await problems()).toEqual([expect.stringContaining(line), expect.stringContaining(line)]);
    const dropped = (): string => sh(fabric.host(2).namespace, 'nft list chain ip test in');
    const before = dropped();
    await checkNetworks(plane);
    expect(dropped(), 'the periodic comparison sends nothing to other nodes').toBe(before);
  });

  it('with the port taken: the report names it, and the tunnel works once it is free', async () => {
    await fabric.start();
    const { plane, namespace } = fabric.host(1);
    const taken = openSocket(namespace, 'udp', '0.0.0.0', 4789);
    for (const host of fabric.hosts) {
      host.plane.setView(view((index) => fabric.host(index).address));
    }
    const problems = async () => (await plane.report()).flatMap((report) => report.problems);
    expect(await problems()).toEqual([expect.stringMatching(/^UDP port 4789 of this host is in use/)]);
    closeSync(taken);
    expect(await problems()).toEqual([]);
    expect(await checkNetworks(plane)).toEqual({});
  });

  it('with the identifier taken: the report names its network, and the others are still repaired', async () => {
    await fabric.start();
    const { plane, namespace, execRoot, address } = fabric.host(1);
    sh(namespace, `ip link add other type vxlan id 4107 local ${address} dstport 4789`);
    const other = 'nettun000002';
    for (const host of fabric.hosts) {
      host.plane.setView(view((index) => fabric.host(index).address));
      host.plane.setView(viewOf(fabric.hosts, other, '10.10.0.0/24', [], { vni: 4108 }));
      await checkNetworks(host.plane);
    }
    sh(join(execRoot, 'netns', `net-${other}`), 'ip address del 10.10.0.1/32 dev lo');
    const told = await plane.report();
    expect(told.map(({ networkId, differences, problems }) => [networkId, differences, problems])).toEqual([
      ['host', [], []],
      [NET, [], [expect.stringMatching(/^this host has a VXLAN device with identifier 4107/)]],
      [other, ['put address 10.10.0.1/32 dev lo'], []],
    ]);
    expect(await checkNetworks(plane)).toEqual({});
  });
});
