// The cluster's view of images for a node that is alone.
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { seededRandom } from '../../../shared/random.ts';
import { type ClusterImages, createClusterImages } from '../../../worker/image/cluster/cluster_images.ts';
import type { LocalImageStore } from '../../../worker/image/local_store.ts';

export function loneImages(store: LocalImageStore): ClusterImages {
  return createClusterImages(
    {
      clock: systemClock,
      random: seededRandom(1),
      log: silentLogger,
      store,
      ownManager: () => ({
        find: async () => ({ claims: [], silentManager: '', upgradeProblem: '', keepsOwnImages: true }),
      }),
      selfId: () => 'self',
      isInCluster: () => false,
    },
    { defaultRegistry: '', takesWorkerNames: true },
  );
}
