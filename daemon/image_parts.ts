// Builds the daemon's store of images, and what shares them with the cluster. `parts.ts` puts them in order.
import { join } from 'node:path';
import type { Clock } from '../shared/clock.ts';
import { errorMessage } from '../shared/errors.ts';
import type { Startable } from '../shared/lifecycle.ts';
import type { Logger } from '../shared/log.ts';
import type { Random } from '../shared/random.ts';
import { createClusterImages } from '../worker/image/cluster/cluster_images.ts';
import { DiskKeeper } from '../worker/image/cluster/disk_keeper.ts';
import { LocalImageStore } from '../worker/image/local_store.ts';
import { proxySettings } from '../worker/image/registry/proxy.ts';
import { trustOptions } from '../worker/image/registry/trust.ts';
import { UnpackThread } from '../worker/image/layers/unpack_thread.ts';
import type { EventBus } from '../worker/events/event_bus.ts';
import type { DaemonOptions } from './flags/options.ts';
import type { SwarmNode } from './node/swarm_node.ts';

/** Docker Hub's API and search. Only these lines name them. Everything else, tests too, is told where Docker Hub is. */
const DOCKER_HUB_API = 'registry-1.docker.io';
const DOCKER_HUB_SEARCH = 'index.docker.io';

/** Where Docker's users keep the certificates of their registries. */
const DOCKER_CERTIFICATES = '/etc/docker/certs.d';

interface Basics {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export function createImages(
  { clock, log }: Basics,
  events: EventBus,
  options: DaemonOptions,
): LocalImageStore {
  const unpacking = new UnpackThread(
    { clock },
    { entry: join(import.meta.dirname, '..', 'worker', 'image', 'unpack_worker.js') },
  );
  return new LocalImageStore(
    { clock, log: log.child({ part: 'image' }), unpack: unpacking.unpack, emit: events.emit },
    {
      directory: join(options.root, 'image'),
      insecure: options.insecureRegistries,
      defaultRegistry: options.defaultRegistry,
      dockerHub: DOCKER_HUB_API,
      dockerHubSearch: DOCKER_HUB_SEARCH,
      mirrors: options.registryMirrors,
      proxy: proxySettings(process.env),
      trust: trustOptions(process.env, DOCKER_CERTIFICATES),
    },
  );
}

export function shareImages(
  { clock, random, log }: Basics,
  store: LocalImageStore,
  node: () => SwarmNode,
  options: DaemonOptions,
) {
  const dependencies = {
    clock,
    random,
    store,
    log: log.child({ part: 'image' }),
    ownManager: () => node().imageCatalog(),
    selfId: () => node().status().nodeId,
    isInCluster: () => node().status().state !== 'inactive',
  };
  const clusterImages = createClusterImages(dependencies, options);
  const { leader } = clusterImages;
  return { clusterImages, diskKeeper: new DiskKeeper({ ...dependencies, leader }, options.diskPolicy) };
}

/** Checks the configs of images, and the layers that earlier versions unpacked, while the daemon works. */
export function layerRepair(images: LocalImageStore, log: Logger): Startable {
  const ending = new AbortController();
  return {
    start: async () => {
      Promise.all([images.checkConfigs(ending.signal), images.repairLayers(ending.signal)]).catch(
        (error: unknown) => {
          if (!ending.signal.aborted) {
            log.warn({ error: errorMessage(error) }, 'cannot check the stored images');
          }
        },
      );
    },
    stop: async () => ending.abort(),
  };
}
