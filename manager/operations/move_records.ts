// Reads the records of moves. Pure.
import { type DataMove, isOver } from '../../shared/model/volumes/data_move.ts';
import type { Volume } from '../../shared/model/volumes/volume.ts';
import type { ReadView } from '../store/api.ts';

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
