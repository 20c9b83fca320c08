// Reads the records of moves, and says which tasks they keep from starting. Pure.
import type { Task } from '../../shared/model/task.ts';
import { type DataMove, holdsTasks, isOver } from '../../shared/model/volumes/data_move.ts';
import type { Volume } from '../../shared/model/volumes/volume.ts';
import type { ReadView } from '../store/api.ts';
import { homeClaims } from './claims.ts';
import { copyOn, writerOf } from './records.ts';
import { allows, constraintsOf } from './whereabouts.ts';

/** The name of all records of moves, so that the index of names finds them. No volume begins with a dot. */
export const MOVE_RECORD = '.move';

export type MoveRecord = Volume & { readonly move: DataMove };

export function moveRecords(view: ReadView): readonly MoveRecord[] {
  return view.byName('volume', MOVE_RECORD).filter((one): one is MoveRecord => one.move !== undefined);
}

export function activeMoves(view: ReadView): readonly MoveRecord[] {
  return moveRecords(view).filter(({ move }) => !isOver(move));
}

export function activeMoveOf(view: ReadView, name: string): MoveRecord | undefined {
  return activeMoves(view).find(({ move }) => move.names.includes(name));
}

/** Why the task gets no node yet. A writer that new constraints send away waits too, because it would start empty. */
export function moveHold(view: ReadView, task: Task): string | undefined {
  for (const { name } of homeClaims(view, task)) {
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
