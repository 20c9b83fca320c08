// Shows that the final check of chaos tests (support/network_truth.ts) can fail. It reports every kind of extra or missing
// entry, and every repair by a daemon.
import { expect, test } from 'vitest';
import { useCluster } from './support/cluster.ts';
import { daemonPid, lab, taskNamespaceOf } from './support/lab.ts';
import { lookAtKernel, proveNetworks } from './support/network_truth.ts';
import { signal } from './support/processes.ts';
import { service } from './support/services.ts';
import { kernelFacts } from './support/truth/kernel_facts.ts';
import { readWorld } from './support/truth/world.ts';

const PORT = 8070;
const cluster = useCluster({ managers: 1, workers: 1 });

test('reports each entry that was changed by hand, and its repair', async () => {
  const Config = [{ Subnet: '10.66.0.0/24' }, { Subnet: 'fd00:66::/64' }];
  const id = await cluster.on('h1').createNetwork('net', { EnableIPv6: true, IPAM: { Config } });
  await cluster.on('h1').createService(service('web', { global: true, networks: ['net'], publish: PORT }));
  // Networks without a virtual IP hold less. The chaos tests end with such a network only now and then.
  const networks = ['first', 'second'];
  await Promise.all(networks.map((name) => cluster.on('h1').createNetwork(name)));
  await cluster
    .on('h1')
    .createService(service('named', { replicas: 1, networks, endpoint: { Mode: 'dnsrr' } }));
  await cluster.whole('web', 2);
  await cluster.whole('named', 1);
  await proveNetworks(cluster.hosts, 'h1');

  const world = await readWorld(cluster.hosts, 'h1');
  const network = `net-${id.slice(0, 12)}`;
  const addressOn = (host: string): string =>
    world.endpoints
      .find((endpoint) => endpoint.host === host && endpoint.addresses.has(id))
      ?.addresses.get(id)?.[0] ?? '';
  const [here, there] = [addressOn('h2'), addressOn('h1')];
  const damage: readonly (readonly [command: string, told: string])[] = [
    [`ip route del ${there}`, `lacks way to ${there}: ${world.hosts.get('h1')}`],
    ['ip route add fd00:66::99 via fe80::736b:1 dev vxlan0 onlink', 'has way to fd00:66::99'],
    [`ip neigh del ${here} dev $(ip -o link | grep -o "t-[^@]*")`, `lacks neighbour ${here}`],
    [
      `ip neigh add fd00:66::98 lladdr 02:00:00:00:00:08 dev vxlan0 nud permanent`,
      'has next hop to nowhere, IPv6',
    ],
    ['bridge fdb add 02:00:00:00:00:09 dev vxlan0 dst 192.0.2.9', 'has tunnel to 192.0.2.9'],
    ['ip address add 10.66.0.97/32 dev lo', 'has address 10.66.0.97'],
    ['ip link add t-dead type bridge', 'has link t-dead'],
    ['nft add element inet skein hairpin { 10.66.0.96 . 10.66.0.96 }', 'has hairpin 10.66.0.96'],
    ['nft add rule inet skein vip-10-66-0-2 dnat ip to 10.66.0.95', 'has service 10.66.0.2'],
  ];
  // Asleep, the daemon cannot mend anything before it is seen.
  const daemon = await daemonPid('h2');
  signal([daemon], 'SIGSTOP');
  try {
    const lines = damage.map(([command]) => command).join('\n');
    await lab.exec('h2', ['nsenter', `--net=${taskNamespaceOf('h2', network)}`, 'sh', '-ec', lines]);
    const found = await lookAtKernel('h2', world);
    for (const [command, told] of damage) {
      expect(found.join('\n'), command).toContain(told.replace(' ', ` ${network}: `));
    }
  } finally {
    signal([daemon], 'SIGCONT');
  }
  // A later check finds the kernel in order. Only the daemon's report of its repair is left.
  await cluster.on('h2').call('POST', '/skein/network/check');
  await expect(proveNetworks(cluster.hosts, 'h1')).rejects.toThrow(/says:\nh2: .*mended"}$/);
});

const IPVS = `IP Virtual Server version 1.2.1 (size=4096)
Prot LocalAddress:Port Scheduler Flags
  -> RemoteAddress:Port Forward Weight ActiveConn InActConn
TCP  C6120001:1F86 rr
  -> 0A420003:0050      Masq    1      0          0
  -> 0A420006:0050      Masq    0      1          0
FWM  4A420002 rr
  -> 0A420004:0000      Masq    1      0          0
  -> 0A420003:0000      Masq    1      0          0
  -> 0A420005:0000      Masq    0      2          0
`;
const MARKS = `table inet skein {
	map vips {
		type ipv4_addr : mark
		elements = { 10.66.0.2 : 0x4a420002 }
	}
}`;

test('reads destinations of IPVS like those of nft, without draining ones', () => {
  const nothing = { links: [], routes: [], neighbours: [], forwarding: [], rules: { IPv4: [], IPv6: [] } };
  const readings = new Map([['net-ipvs', { ...nothing, tables: MARKS, ipvs: IPVS }]]);
  expect(kernelFacts(readings)).toEqual([
    'net-ipvs',
    'net-ipvs: port tcp 8070, IPv4: 10.66.0.3',
    'net-ipvs: draining 10.66.0.6 of port tcp 8070',
    'net-ipvs: service 10.66.0.2: 10.66.0.3 10.66.0.4',
    'net-ipvs: draining 10.66.0.5 of service 10.66.0.2',
  ]);
});
