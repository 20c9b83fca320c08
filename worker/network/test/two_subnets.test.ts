// Networks of two subnets, as when the first is full. Tasks reach each other across them, even if another network has
// their default route, or none has. Root only.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { Fabric, call, sh, checkNetworks } from './fabric.ts';
import { endpointOf, requestOf, serviceOf, viewOf } from './views.ts';

const never = new AbortController().signal;
const FRONT = 'netfront0001';
const SHOP = 'netshop00001';
const BACK = 'netback00001';
/** The second part of a network's subnets: 10.N.0.0/24, 10.N.1.0/24, fd00:N::/64 and fd00:N:1::/64. */
const NUMBERS = { [FRONT]: 19, [SHOP]: 20, [BACK]: 21 };
type Network = keyof typeof NUMBERS;

/** One task in the first subnet, and two in the second: beside it, and on the other host. */
const PLACES = [
  { name: 'taska', host: 1, address: '0.11', address6: ':11' },
  { name: 'taskb', host: 1, address: '1.12', address6: '1::12' },
  { name: 'taskc', host: 2, address: '1.13', address6: '1::13' },
] as const;
type Place = (typeof PLACES)[number];
const WAYS = PLACES.flatMap((from) => PLACES.filter((to) => to !== from).map((to) => [from, to] as const));

const idOf = (networkId: Network, { name }: Place): string => `${name}${NUMBERS[networkId]}`;
const addressesOf = (networkId: Network, { address, address6 }: Place): readonly [string, string] => [
  `10.${NUMBERS[networkId]}.${address}`,
  `fd00:${NUMBERS[networkId]}:${address6}`,
];

describe.runIf(process.getuid?.() === 0)('a network of two subnets', () => {
  let fabric: Fabric;
  const paths = new Map<string, string>();

  function view(networkId: Network): NetworkView {
    const number = NUMBERS[networkId];
    const endpoints = PLACES.map((place, index) => {
      const [address, address6] = addressesOf(networkId, place);
      const task = { id: idOf(networkId, place), host: place.host, address };
      return { ...endpointOf(task, 'web', index + 1), addresses: [address, address6] };
    });
    const service = serviceOf('web', `10.${number}.0.2`, [], { endpoints });
    return viewOf(fabric.hosts, networkId, `10.${number}.0.0/24`, [service], {
      vni: 4096 + number,
      internal: networkId === BACK,
      subnets: [
        { subnet: `10.${number}.0.0/24`, gateway: `10.${number}.0.1` },
        { subnet: `10.${number}.1.0/24`, gateway: `10.${number}.1.1` },
        { subnet: `fd00:${number}::/64`, gateway: `fd00:${number}::1` },
        { subnet: `fd00:${number}:1::/64`, gateway: `fd00:${number}:1::1` },
      ],
    });
  }

  /** Attaches a task to these networks. */
  async function attach(id: string, place: Place, networkIds: readonly Network[]): Promise<void> {
    const networks = networkIds.map((networkId) => {
      const [address, address6] = addressesOf(networkId, place);
      return { networkId, addresses: [`${address}/24`, `${address6}/64`], aliases: [] };
    });
    const { plane } = fabric.host(place.host);
    const { netnsPath } = await plane.attach(requestOf(id, [], { networks }), never);
    paths.set(id, netnsPath);
    fabric.serve6(netnsPath, id, 80);
  }

  /** Calls an address of the network from a task. Returns who answers, and the caller's address that it sees. */
  const meet = (networkId: Network, from: Place, address: string): Promise<string> =>
    call(paths.get(idOf(networkId, from)) ?? '', address, 80);

  async function allMeet(networkId: Network): Promise<void> {
    for (const [from, to] of WAYS) {
      const own = addressesOf(networkId, from);
      for (const [family, address] of addressesOf(networkId, to).entries()) {
        expect(await meet(networkId, from, address)).toBe(`${idOf(networkId, to)} ${own[family]}`);
      }
    }
  }

  beforeAll(async () => {
    fabric = new Fabric(2);
    await fabric.start();
    for (const { plane } of fabric.hosts) {
      for (const networkId of [FRONT, SHOP, BACK] as const) {
        plane.setView(view(networkId));
      }
    }
    for (const place of PLACES) {
      await attach(idOf(SHOP, place), place, [FRONT, SHOP]);
      await attach(idOf(BACK, place), place, [BACK]);
    }
    await Promise.all(fabric.hosts.map(({ plane }) => checkNetworks(plane)));
  });

  afterAll(async () => {
    await fabric.destroy();
  });

  const networks = [
    ['whose tasks have their default route elsewhere', SHOP],
    ['that is internal', BACK],
  ] as const;

  it.each(networks)('%s: all reach each other, on one host and on two', async (_, networkId) => {
    await allMeet(networkId);
  });

  it.each(networks)('%s: the virtual IP leads from the second subnet to all tasks', async (_, networkId) => {
    const [, caller] = PLACES;
    const seen = new Set<string>();
    for (let turn = 0; turn < 6; turn += 1) {
      seen.add(await meet(networkId, caller, `10.${NUMBERS[networkId]}.0.2`));
    }
    const [own] = addressesOf(networkId, caller);
    // A task that calls itself sees the network's gateway.
    const as = (place: Place): string => (place === caller ? `10.${NUMBERS[networkId]}.0.1` : own);
    expect([...seen].toSorted()).toEqual(PLACES.map((place) => `${idOf(networkId, place)} ${as(place)}`));
  });

  it('an unused address of the other subnet is refused', async () => {
    expect(await meet(BACK, PLACES[0], '10.21.1.77')).toBe('EHOSTUNREACH');
  });

  it('an interface that somebody removed comes back with the route to the other subnet', async () => {
    const { plane, execRoot } = fabric.host(1);
    const link = `t-${idOf(BACK, PLACES[0])}`;
    sh(join(execRoot, 'netns', `net-${BACK}`), `ip link del ${link}`);
    expect((await checkNetworks(plane))[BACK]?.join('\n')).toContain(`put link ${link}`);
    await allMeet(BACK);
    expect(await checkNetworks(plane)).toEqual({});
  });
});
