// Callers from outside whose address is in a subnet of an overlay, as when a LAN uses the same private range. The
// replica would look for them among its neighbours there, so they appear under another address. Root only.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { Fabric, call, callUdp, sh, checkNetworks } from './fabric.ts';
import { type TestTask, requestOf, serviceOf, viewOf } from './views.ts';

const never = new AbortController().signal;
const INGRESS = 'ingress00001';
const BACK = 'netback00001';
const STORE = 'netstore0001';
/** The second byte of a network's subnets: 10.N.0.0/24, 10.N.1.0/24 and fd00:N::/64. */
const NUMBERS = { [INGRESS]: 4, [BACK]: 5, [STORE]: 6 };
/** What replicas see instead of such a caller: the host's end of the uplink. */
const HOST = expect.stringMatching(/^198\.18\.0\.\d+$/);
const HOST6 = expect.stringMatching(/^fd73:6b65:696e::/);
const replica: TestTask = { id: 'taskmesh0001', host: 2, address: '10.4.0.11' };
const ports = [
  { name: '', protocol: 'tcp' as const, target: 80, published: 8080, mode: 'ingress' as const },
  { name: '', protocol: 'udp' as const, target: 81, published: 8080, mode: 'ingress' as const },
];
const hostPorts = [
  { name: '', protocol: 'tcp' as const, target: 80, published: 8081, mode: 'host' as const },
];

describe.runIf(process.getuid?.() === 0)('callers with an address of an overlay', () => {
  let fabric: Fabric;

  function view(networkId: keyof typeof NUMBERS): NetworkView {
    const number = NUMBERS[networkId];
    const service = serviceOf('web', `10.${number}.0.2`, networkId === INGRESS ? [replica] : [], { ports });
    const endpoints = service.endpoints.map((endpoint) => ({
      ...endpoint,
      addresses: [...endpoint.addresses, 'fd00:4::11'],
    }));
    return viewOf(fabric.hosts, networkId, `10.${number}.0.0/24`, [{ ...service, endpoints }], {
      vni: 4096 + number,
      ingress: networkId === INGRESS,
      subnets: [
        { subnet: `10.${number}.0.0/24`, gateway: `10.${number}.0.1` },
        { subnet: `10.${number}.1.0/24`, gateway: `10.${number}.1.1` },
        { subnet: `fd00:${number}::/64`, gateway: `fd00:${number}::1` },
      ],
    });
  }

  const attachments = (networkIds: readonly (keyof typeof NUMBERS)[], host: number) => ({
    networks: networkIds.map((networkId) => {
      const number = NUMBERS[networkId];
      return {
        networkId,
        addresses: [`10.${number}.0.${host}/24`, `fd00:${number}::${host}/64`],
        aliases: [],
      };
    }),
  });

  /** Gives the client another address, and returns the caller's address that the replica sees. */
  async function seenFrom(source: string, number: number, port = 8080, by = call): Promise<string> {
    const isSix = source.includes(':');
    const target = isSix ? `fd00:77::${number}` : fabric.host(number).address;
    sh(fabric.client, `ip address replace ${source}/${isSix ? '128 nodad' : 32} dev eth0`);
    sh(fabric.client, `ip route replace ${target} dev eth0 src ${source}`);
    return (await by(fabric.client, target, port, 5_000)).split(' ')[1] ?? 'no answer';
  }

  beforeAll(async () => {
    fabric = new Fabric(2);
    const places = [fabric.client, ...fabric.hosts.map(({ namespace }) => namespace)];
    for (const [index, place] of places.entries()) {
      sh(place, `ip address add fd00:77::${index || 'fa'}/64 dev eth0 nodad`);
      sh(place, 'ip route add 10.0.0.0/8 dev eth0 && ip route add fd00::/16 dev eth0');
    }
    await fabric.start();
    // The first host has no replica, and no part in the replica's other network.
    fabric.host(1).plane.setView(view(INGRESS));
    const { plane } = fabric.host(2);
    for (const networkId of [INGRESS, BACK, STORE] as const) {
      plane.setView(view(networkId));
    }
    const mesh = await plane.attach(requestOf(replica.id, [], attachments([INGRESS, BACK], 11)), never);
    const own = requestOf('taskhost0001', [], { ...attachments([BACK, STORE], 12), hostPorts });
    const { netnsPath } = await plane.attach(own, never);
    for (const path of [mesh.netnsPath, netnsPath]) {
      fabric.serve6(path, 'tcp', 80);
      fabric.serve(path, 'udp', 81);
    }
    await Promise.all(fabric.hosts.map((host) => checkNetworks(host.plane)));
  });

  afterAll(async () => {
    await fabric.destroy();
  });

  it.each([
    ['an address of the ingress network', '10.4.0.50', HOST],
    ["the ingress network's gateway", '10.4.0.1', HOST],
    ['a virtual address', '10.4.0.2', HOST],
    ["the replica's own address", '10.4.0.11', HOST],
    ["an address of the replica's other network", '10.5.0.50', '10.4.0.1'],
    ["the other network's gateway", '10.5.0.1', '10.4.0.1'],
    ["an address of the other network's second subnet", '10.5.1.50', '10.4.0.1'],
    ['an IPv6 address of the ingress network', 'fd00:4::50', HOST6],
    ["the replica's own IPv6 address", 'fd00:4::11', HOST6],
    ["an IPv6 address of the replica's other network", 'fd00:5::50', 'fd00:4::1'],
  ])('%s (%s): the mesh answers through every host', async (_, source, seen) => {
    expect([await seenFrom(source, 1), await seenFrom(source, 2)]).toEqual([seen, seen]);
  });

  it.each([
    ['10.4.0.50', HOST],
    ['10.5.0.50', '10.4.0.1'],
  ])('%s: the mesh answers by udp', async (source, seen) => {
    const answers = [await seenFrom(source, 1, 8080, callUdp), await seenFrom(source, 2, 8080, callUdp)];
    expect(answers).toEqual([seen, seen]);
  });

  it.each([
    ['10.5.0.50', HOST],
    ['10.6.0.50', '10.5.0.1'],
    ['10.4.0.50', '10.4.0.50'],
    ['fd00:5::50', HOST6],
    ['fd00:6::50', 'fd00:5::1'],
  ])('%s: a host-mode port answers, and its task sees %s', async (source, seen) => {
    expect(await seenFrom(source, 2, 8081)).toEqual(seen);
  });

  it.each(['10.77.0.250', '10.6.0.50', '10.4.165.50', '10.5.165.50', 'fd00:77::fa', 'fd00:6::50'])(
    'other callers keep their address: %s',
    async (source) => {
      expect([await seenFrom(source, 1), await seenFrom(source, 2)]).toEqual([source, source]);
    },
  );

  it('a host that has such an address itself reaches the mesh', async () => {
    const { namespace } = fabric.host(2);
    sh(namespace, 'ip address add 10.4.0.77/32 dev eth0');
    expect(await call(namespace, '10.4.0.77', 8080)).toMatch(/^tcp /);
  });
});
