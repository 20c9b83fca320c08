// A rebalance in the API's JSON. Docker has none.
import type { Rebalance } from '../../../../shared/model/service_progress.ts';
import { compact, textOrNothing, timestamp } from '../../fields.ts';

export function writeRebalance({ moves, endedAt, error }: Rebalance): object {
  return compact({
    Moves: moves.map((move) => ({
      TaskID: move.taskId,
      Slot: move.slot,
      FromNodeID: move.fromNodeId,
      ToNodeID: move.toNodeId,
    })),
    EndedAt: endedAt === undefined ? undefined : timestamp(endedAt),
    Err: textOrNothing(error),
  });
}
