// An allocator at work on a store in memory, and the objects that it serves.
import { silentLogger } from '../../../shared/log.ts';
import type { PortConfig } from '../../../shared/model/networks/endpoint.ts';
import type { IpamConfig, Network } from '../../../shared/model/networks/network.ts';
import { seededRandom } from '../../../shared/random.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { cluster, network, service, serviceSpec, task, taskSpec } from '../../../test/support/objects.ts';
import { settle, VirtualClock } from '../../../test/support/virtual_clock.ts';
import type { WriteTransaction } from '../../store/api.ts';
import { Allocator } from '../allocator.ts';
import { createIngressNetwork } from '../ingress_network.ts';

const stops: (() => Promise<void>)[] = [];

/** Ends the allocators of a test. */
export async function stopAll(): Promise<void> {
  await Promise.all(stops.splice(0).map((stop) => stop()));
}

/** A store whose cluster has an ingress network, with a running allocator. */
export async function setUp(over: Parameters<typeof cluster>[0] = {}) {
  const clock = new VirtualClock();
  const store = memoryStore({ clock });
  await store.update((tx) => {
    tx.create('cluster', cluster(over));
    createIngressNetwork(tx, seededRandom(1));
  });
  const start = async () => {
    const allocator = new Allocator({ store, clock, log: silentLogger });
    stops.push(() => allocator.stop());
    await allocator.start();
    await settle();
    return allocator;
  };
  const allocator = await start();
  const write = async (change: (tx: WriteTransaction) => void) => {
    await store.update(change);
    await settle();
  };
  return { clock, store, write, start, allocator, view: store.view };
}

export const overlay = (
  id: string,
  configs: readonly Partial<IpamConfig>[] = [],
  spec: Partial<Network['spec']> = {},
) => {
  const plain = network({ id });
  const ipam = { ...plain.spec.ipam, configs: configs.map((config) => ({ auxAddresses: {}, ...config })) };
  return network({ id, spec: { ...plain.spec, ipam, ...spec } });
};
const on = (...targets: string[]) =>
  taskSpec({ networks: targets.map((target) => ({ target, aliases: [], driverOptions: {} })) });
export const port = (published: number, over: Partial<PortConfig> = {}): PortConfig => ({
  name: '',
  protocol: 'tcp',
  target: 80,
  published,
  mode: 'ingress',
  ...over,
});
export const serviceOn = (
  id: string,
  targets: string[],
  ports: PortConfig[] = [],
  mode: 'vip' | 'dnsrr' = 'vip',
) => service({ id, spec: serviceSpec({ name: id, task: on(...targets), endpoint: { mode, ports } }) });
export const taskOf = (id: string, serviceId: string, ...targets: string[]) =>
  task({ id, serviceId, serviceName: serviceId, spec: on(...targets) });
