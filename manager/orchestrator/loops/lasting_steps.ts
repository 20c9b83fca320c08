// Applies a long plan over several transactions. A whole plan looks at every task of its service, so one plan for each
// transaction would cost quadratic time.
import type { Service } from '../../../shared/model/service.ts';
import type { Random } from '../../../shared/random.ts';
import type { Store } from '../../store/api.ts';
import { applySteps } from './apply.ts';
import type { Step } from '../plan/plan.ts';

/** Other services wait while these are applied, for about a second. */
const LASTING_STEPS_MAX = 5_000;

interface Dependencies {
  readonly store: Store;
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
