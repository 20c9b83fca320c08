// A service publishes as many ports as it may, for both address families. Each port leads to its own target, and to one
// replica after the other. Root only.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { PortConfig } from '../../../shared/model/networks/endpoint.ts';
import { Fabric, applyView, call, checkNetworks, sh } from './fabric.ts';
import { requestOf, serviceOf, viewOf } from './views.ts';

const INGRESS = 'ingress00001';
const PORTS = 4_096;
const HOST6 = 'fd77::1';
const never = new AbortController().signal;
const ports = Array.from(
  { length: PORTS },
  (_, at): PortConfig => ({
    name: '',
    protocol: 'tcp',
    mode: 'ingress',
    published: 10_000 + at,
    target: 20_000 + at,
  }),
);
const tried = [0, PORTS - 1];
const tasks = Array.from({ length: 10 }, (_, at) => ({
  id: `task${at}`,
  host: 1,
  address: `10.4.0.${10 + at}`,
}));
const six = (address: string): string => `fd00:4::${address.split('.')[3]}`;
const subnets = [
  { subnet: '10.4.0.0/24', gateway: '10.4.0.1' },
  { subnet: 'fd00:4::/64', gateway: 'fd00:4::1' },
];

describe.runIf(process.getuid?.() === 0)('a range of 4,096 published ports', () => {
  let fabric: Fabric;
  let version = 0;

  /** @param own the ports of the first replica, while an update changes those of the service */
  function show(replicas: number, published = ports, own?: readonly PortConfig[]): Promise<void> {
    version += 1;
    const service = serviceOf('web', '10.4.0.2', tasks.slice(0, replicas), { ports: published });
    const endpoints = service.endpoints.map((endpoint, at) => ({
      ...endpoint,
      addresses: [...endpoint.addresses, ...endpoint.addresses.map(six)],
      ...(at === 0 && own !== undefined && { ports: own }),
    }));
    const more = { version, ingress: true, subnets };
    return applyView(
      fabric.host(1),
      viewOf(fabric.hosts, INGRESS, '10.4.0.0/24', [{ ...service, endpoints }], more),
    );
  }

  /** Who answered so many calls, and at which target. */
  async function answers(address: string, port: number, calls: number): Promise<string[]> {
    const names: string[] = [];
    while (names.length < calls) {
      names.push((await call(fabric.client, address, port)).split(' ')[0] ?? '');
    }
    return names.sort();
  }

  beforeAll(async () => {
    fabric = new Fabric(1);
    const { namespace, plane } = fabric.host(1);
    sh(namespace, `ip address add ${HOST6}/64 dev eth0 nodad`);
    sh(fabric.client, 'ip address add fd77::250/64 dev eth0 nodad');
    await fabric.start();
    await show(0);
    for (const { id, address } of tasks) {
      const networks = [
        { networkId: INGRESS, addresses: [`${address}/24`, `${six(address)}/64`], aliases: [] },
      ];
      const { netnsPath } = await plane.attach(requestOf(id, [], { networks }), never);
      for (const at of tried) {
        fabric.serve6(netnsPath, `${id}:${at}`, 20_000 + at);
      }
    }
  });

  afterAll(() => fabric.destroy());

  it.each([3, 10])('leads to each of %d replicas in turn', async (replicas) => {
    await show(replicas);
    for (const address of [fabric.host(1).address, HOST6]) {
      for (const at of tried) {
        const wanted = tasks.slice(0, replicas).map(({ id }) => `${id}:${at}`);
        expect(await answers(address, 10_000 + at, replicas)).toEqual(wanted);
      }
    }
    expect(await checkNetworks(fabric.host(1).plane)).toEqual({});
  });

  it('leads a new port only to replicas that have it', async () => {
    await show(3, ports, ports.slice(0, -1));
    const { address } = fabric.host(1);
    expect(await answers(address, 10_000, 3)).toEqual(['task0:0', 'task1:0', 'task2:0']);
    expect(await answers(address, 14_095, 4)).toEqual([
      'task1:4095',
      'task1:4095',
      'task2:4095',
      'task2:4095',
    ]);
  });
});
