// The error codes of a node that takes part in a move.
//
// move-refused      the move cannot succeed until a person changes something
// move-interrupted  another attempt may succeed
import { SkeinError } from '../../../shared/errors.ts';

export function moveRefused(reason: string): SkeinError {
  return new SkeinError('conflict', 'move-refused', reason);
}

export function moveInterrupted(reason: string): SkeinError {
  return new SkeinError('unavailable', 'move-interrupted', reason);
}

export function roundOver(): SkeinError {
  return moveInterrupted('this attempt of the move is over, or skeind has restarted');
}
