// Says which tasks a move or a change of a mirror keeps from starting. Pure.
import type { Task } from '../../../shared/model/task.ts';
import { holdsTasks } from '../../../shared/model/volumes/data_move.ts';
import type { ReadView } from '../../store/api.ts';
import { homeClaims } from '../homes/claims.ts';
import { isConverting } from '../homes/mirror_records.ts';
import { activeMoveOf } from '../../operations/move_records.ts';
import { copyOn, writerOf } from '../homes/records.ts';
import { allows, constraintsOf } from '../homes/whereabouts.ts';

/** Why the task gets no node yet. A writer that new constraints send away waits too, because it would start empty. */
export function moveHold(view: ReadView, task: Task): string | undefined {
  for (const { name } of homeClaims(view, task)) {
    if (isConverting(view, name)) {
      return `waiting until the mirror of volume ${name} has changed`;
    }
    const move = activeMoveOf(view, name)?.move;
    const home = move && copyOn(view, name, move.from.nodeId);
    if (move === undefined || home === undefined) {
      continue;
    }
    const isSentAway =
      writerOf(home, task.serviceName) !== undefined && !allows(view, constraintsOf(task), home);
    if (holdsTasks(move) || isSentAway) {
      return `waiting until volume ${name} has moved to ${move.to.hostname}`;
    }
  }
  return undefined;
}
