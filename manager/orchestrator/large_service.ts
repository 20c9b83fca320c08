// Spares plans of large services. A plan looks at every task of its service. One plan for each transaction, or for each
// batch of reports, would cost quadratic time.
import type { Clock, Timer } from '../../shared/clock.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Service } from '../../shared/model/service.ts';
import { isTerminal, isUnhealthy } from '../../shared/model/task.ts';
import type { Random } from '../../shared/random.ts';
import type { Store, StoreChange } from '../store/api.ts';
import { applySteps } from './apply.ts';
import type { Step } from './plan.ts';

/** A plan for fewer replicas takes a few milliseconds. */
const LARGE_REPLICAS = 1_000;
/** About twenty times what a plan spends on one replica. */
const REST_PER_REPLICA_MS = 0.1;
/** Other services wait while these are applied, for about a second. */
const LASTING_STEPS_MAX = 5_000;

interface Dependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * Applies the steps that did not fit into the plan's own transaction, up to the first that needs a new plan. Stops when
 * the service changes.
 * @param planned the service as the plan saw it; undefined when it was removed
 */
export async function applyLasting(
  { store, random }: Dependencies,
  planned: Service | undefined,
  steps: readonly Step[],
): Promise<void> {
  const end = steps.findIndex((step, at) => step.isLasting !== true || at === LASTING_STEPS_MAX);
  let left = end === -1 ? steps : steps.slice(0, end);
  while (left.length > 0) {
    left = await store.update((tx) => {
      const service = planned && tx.get('service', planned.id);
      return service === planned ? left.slice(applySteps(tx, service, left, random)) : [];
    });
  }
}

/** Collects the good news of a large service for a while. Failures and updates never wait. */
export class Rests {
  private readonly dependencies: Dependencies;
  private readonly onOver: (serviceId: Id) => void;
  private readonly timers = new Map<Id, Timer>();

  constructor(dependencies: Dependencies, onOver: (serviceId: Id) => void) {
    this.dependencies = dependencies;
    this.onOver = onOver;
  }

  /** True when the change needs no plan now. `onOver` then asks for one later. */
  defers({ action, object: task }: StoreChange & { readonly table: 'task' }): boolean {
    const { store, clock } = this.dependencies;
    const { serviceId, status } = task;
    const service = store.view.get('service', serviceId);
    const replicas = service?.spec.mode.kind === 'replicated' ? service.spec.mode.replicas : 0;
    const state = service?.updateStatus?.state;
    const isFirstStart =
      replicas >= LARGE_REPLICAS &&
      action === 'update' &&
      task.desiredState === 'running' &&
      !isTerminal(status.state) &&
      !isUnhealthy(status) &&
      store.view.tasksBySlot(serviceId, task.slot).length === 1;
    if (!isFirstStart || state === 'updating' || state === 'rollback_started') {
      return false;
    }
    if (!this.timers.has(serviceId)) {
      const timer = clock.after(replicas * REST_PER_REPLICA_MS, () => {
        this.timers.delete(serviceId);
        this.onOver(serviceId);
      });
      this.timers.set(serviceId, timer);
    }
    return true;
  }

  stop(): void {
    for (const timer of this.timers.values()) {
      timer.cancel();
    }
    this.timers.clear();
  }
}
