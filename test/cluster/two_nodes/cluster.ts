// The cluster that the files of this folder share. ../two_nodes.test.ts raises it.
import { Cluster } from '../support/cluster.ts';
import { containersOf, removeContainer } from '../support/containers.ts';
import { eventually } from '../support/eventually.ts';
import { lab } from '../support/lab.ts';
import type { NetworkJson } from '../support/truth/world.ts';

const BUILT_IN_NETWORKS = ['bridge', 'docker_gwbridge', 'host', 'ingress', 'none'];
const REMOVAL_LIMIT_MS = 30_000;

export const cluster = new Cluster({ managers: 1, workers: 1 });

async function idsOf(path: string): Promise<readonly string[]> {
  return ((await cluster.on('h1').call('GET', path)) as readonly { ID: string }[]).map(({ ID }) => ID);
}

/** Frees the names, ports and subnets that a file has used, and takes back the privilege that some files allow. */
export async function emptyCluster(): Promise<void> {
  await cluster.remove(...(await idsOf('/services')));
  for (const path of ['/configs', '/secrets']) {
    for (const id of await idsOf(path)) {
      await cluster.on('h1').call('DELETE', `${path}/${id}`);
    }
  }
  await lab.exec('h1', ['skein', 'swarm', 'update', '--deny-privilege', 'devices']);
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
