// POST /networks/prune: removes the networks that nothing uses, of this node and, on a manager, of the cluster.
import type { FastifyInstance } from 'fastify';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { pruneEvent } from '../../../worker/events/prune_event.ts';
import { ignoreFullDisk } from '../../../worker/kernel/files/full_disk.ts';
import { networkPruneTest } from './network_filter.ts';
import { callContext, Query } from '../request.ts';
import type { EventBackend } from '../system/events.ts';
import type { NetworkBackend } from './networks.ts';

export function networkPruneRoutes(
  app: FastifyInstance,
  { node, userNetworks, events }: NetworkBackend & EventBackend,
): void {
  app.post('/networks/prune', async (request, reply) => {
    const isChosen = networkPruneTest(new Query(request).filters(), systemClock.now());
    const deleted: string[] = [];
    for (const { id, spec, createdAt, configOnly } of userNetworks.list()) {
      // A service may need a configuration for its next task.
      const isWanted = configOnly !== true && isChosen({ labels: spec.labels, createdAt });
      if (isWanted && (await isRemoved(() => userNetworks.remove(id)))) {
        deleted.push(spec.name);
      }
    }
    if (node.status().controlAvailable) {
      const [control, context] = [node.control(), callContext(reply)];
      for (const { id, spec, meta } of await control.listNetworks({ filters: {} }, context)) {
        const isWanted = !spec.ingress && isChosen({ labels: spec.labels, createdAt: meta.createdAt });
        if (isWanted && (await isRemoved(() => control.removeNetwork({ ref: id }, context)))) {
          deleted.push(spec.name);
        }
      }
    }
    events.emit(pruneEvent('network', 0));
    return { NetworksDeleted: deleted.length === 0 ? null : deleted };
  });
}

/** Only the removal itself can tell whether a network is in use. */
async function isRemoved(remove: () => Promise<unknown>): Promise<boolean> {
  try {
    await remove();
    return true;
  } catch (error) {
    if (
      error instanceof SkeinError &&
      (error.code === 'in-use' || ['denied', 'conflict', 'not-found'].includes(error.kind))
    ) {
      return false;
    }
    // A network takes no room, and `system prune` must go on to the images.
    ignoreFullDisk(error);
    return false;
  }
}
