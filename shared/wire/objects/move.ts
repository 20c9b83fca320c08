// Codec of a rebalance and its moves.
import type { Rebalance } from '../../model/service_progress.ts';
import { decodeTime, encodeTime, integer } from '../fields.ts';
import type { Rebalance__Output } from '../generated/skein/v1/Rebalance.ts';
import type { Encoded } from '../schema.ts';

export function encodeRebalance({ moves, endedAt, error }: Rebalance): Encoded<Rebalance__Output> {
  return { moves: [...moves], endedAtUs: endedAt === undefined ? undefined : encodeTime(endedAt), error };
}

export function decodeRebalance({ moves, endedAtUs, error }: Rebalance__Output): Rebalance {
  return {
    moves: moves.map(({ taskId, slot, fromNodeId, toNodeId }) => ({
      taskId,
      slot: integer(slot, 'Move.slot'),
      fromNodeId,
      toNodeId,
    })),
    ...(endedAtUs !== undefined && { endedAt: decodeTime(endedAtUs, 'Rebalance.ended_at') }),
    error,
  };
}
