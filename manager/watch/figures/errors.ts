// The error codes of the figure collector.
import { SkeinError } from '../../../shared/errors.ts';

/** `not-leader`: only the leader collects figures. */
export function notLeader(): SkeinError {
  return new SkeinError('unavailable', 'not-leader', 'this manager is not the leader: try again');
}

/** `not-a-member`: only nodes of the cluster report. */
export function notAMember(): SkeinError {
  return new SkeinError('denied', 'not-a-member', 'only a node of this cluster may report figures');
}

/** `figures-not-requested`: a node may send one report for each request. */
export function notRequested(): SkeinError {
  return new SkeinError('invalid', 'figures-not-requested', 'the leader did not ask for these figures');
}
