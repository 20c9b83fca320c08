// The cluster that the files of this folder share. ../two_nodes.test.ts raises it.
import { Cluster } from '../support/cluster.ts';
import { containersOf, removeContainer } from '../support/containers.ts';
import type { ServiceJson } from '../support/engine.ts';
import { eventually } from '../support/eventually.ts';
import type { NetworkJson } from '../support/truth/world.ts';

const BUILT_IN_NETWORKS = ['bridge', 'docker_gwbridge', 'host', 'ingress', 'none'];
const REMOVAL_LIMIT_MS = 30_000;

export const cluster = new Cluster({ managers: 1, workers: 1 });

/** Frees the names, ports and subnets that a file has used. */
export async function emptyCluster(): Promise<void> {
  const services = (await cluster.on('h1').call('GET', '/services')) as readonly ServiceJson[];
  await cluster.remove(...services.map(({ ID }) => ID));
  for (const host of cluster.hosts) {
    await eventually(`${host} has no container and no network`, REMOVAL_LIMIT_MS, async () => {
      for (const { Id } of await containersOf(host)) {
        await removeContainer(host, Id);
      }
      const networks = (await cluster.on(host).call('GET', '/networks')) as readonly NetworkJson[];
      for (const { Id } of networks.filter(({ Name }) => !BUILT_IN_NETWORKS.includes(Name))) {
        await cluster.on(host).call('DELETE', `/networks/${Id}`);
      }
      return true;
    });
  }
}
