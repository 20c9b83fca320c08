// What every loop of the orchestrator gets from outside.
import type { Clock } from '../../../shared/clock.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Random } from '../../../shared/random.ts';
import type { Store } from '../../store/api.ts';

export interface LoopDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Tests lower it, so that small services get a census too. */
  readonly wholePlanReplicas?: number | undefined;
}
