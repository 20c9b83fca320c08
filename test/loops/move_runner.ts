// For tests: a runner of operations that drives only moves, with nodes that the test plays.
import type { MoveDependencies } from '../../manager/data/moves/attempt.ts';
import { MoveDriver } from '../../manager/data/moves/driver.ts';
import { OperationProgress } from '../../manager/operations/progress.ts';
import { OperationRunner } from '../../manager/operations/runner.ts';
import { silentLogger as log } from '../../shared/log.ts';
import type { Loops } from './harness.ts';

export function moveRunner(
  { store, clock, volumes }: Loops,
  steps: MoveDependencies['steps'],
): OperationRunner {
  const move = new MoveDriver({ store, clock, volumes, log, steps });
  return new OperationRunner({ store, clock, log, progress: new OperationProgress(), drivers: { move } });
}
