// Refuses a change of a service, if constraints that nobody typed for it exclude the home of its data.
import type { Service } from '../../../shared/model/service.ts';
import type { AdviceSources } from '../../data/advice/advice_case.ts';
import { exclusionProblem } from './constraint_change.ts';
import { precondition } from '../errors.ts';

/** @param stored absent for a new service */
export function checkHomes(
  sources: AdviceSources,
  stored: Service | undefined,
  changed: Service,
  isTyped = false,
): void {
  const problem = exclusionProblem(sources, stored, changed, isTyped);
  if (problem !== undefined) {
    throw precondition(problem);
  }
}
