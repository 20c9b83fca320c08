// Builds the parts that make this node's images a part of the cluster's.
import type { Clock } from '../../../shared/clock.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Random } from '../../../shared/random.ts';
import type { AgentImages } from '../api.ts';
import type { LocalImageStore } from '../local_store.ts';
import type { Inventory } from './inventory.ts';
import { LeaderLink } from './leader_link.ts';
import { Pinner, type PinnerDependencies, type PinnerOptions } from './pinner.ts';
import { RemovalGuard } from './removal_guard.ts';
import { TaskImages } from './task_images.ts';

export interface ClusterImagesDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly store: LocalImageStore;
  readonly ownManager: PinnerDependencies['ownManager'];
  readonly selfId: () => Id;
  readonly isInCluster: () => boolean;
}

export interface ClusterImages {
  readonly inventory: Inventory;
  readonly leader: LeaderLink;
  readonly pinner: Pinner;
  readonly guard: RemovalGuard;
  readonly forAgent: AgentImages;
  readonly keepCopy: TaskImages['keepCopy'];
}

export function createClusterImages(
  dependencies: ClusterImagesDependencies,
  options: PinnerOptions,
): ClusterImages {
  const { store } = dependencies;
  const { inventory } = store;
  const leader = new LeaderLink({ ...dependencies, inventory });
  const tasks = new TaskImages({ ...dependencies, leader });
  return {
    inventory,
    leader,
    pinner: new Pinner(dependencies, options),
    guard: new RemovalGuard({ ...dependencies, leader }),
    keepCopy: (wanted, signal) => tasks.keepCopy(wanted, signal),
    forAgent: {
      ensure: (name, wanted) => tasks.ensure(name, wanted),
      hold: (id, holder) => store.hold(id, holder),
      release: (holder) => store.release(holder),
      heldBy: (holder) => store.heldBy(holder),
      retainHolders: (holders, concerns) => store.retainHolders(holders, concerns),
    },
  };
}
