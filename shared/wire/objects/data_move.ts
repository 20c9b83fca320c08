// Codec of a move of volumes.
import type { DataMove, MovePhase } from '../../model/volumes/data_move.ts';
import { enumCodec, integer, nonEmpty } from '../fields.ts';
import type { DataMove__Output } from '../generated/skein/v1/DataMove.ts';
import type { MovePhase__Output } from '../generated/skein/v1/MovePhase.ts';
import type { Encoded } from '../schema.ts';

const phases = enumCodec<MovePhase__Output, MovePhase>()({
  MOVE_PHASE_UNSPECIFIED: undefined,
  MOVE_PHASE_COPYING: 'copying',
  MOVE_PHASE_STOPPING: 'stopping',
  MOVE_PHASE_SYNCING: 'syncing',
  MOVE_PHASE_SWITCHING: 'switching',
  MOVE_PHASE_DONE: 'done',
  MOVE_PHASE_FAILED: 'failed',
});

export function encodeDataMove({ from, to, phase, ...rest }: DataMove): Encoded<DataMove__Output> {
  return {
    ...rest,
    fromNodeId: from.nodeId,
    fromHostname: from.hostname,
    toNodeId: to.nodeId,
    toHostname: to.hostname,
    phase: phases.encode(phase),
  };
}

export function decodeDataMove(wire: DataMove__Output): DataMove {
  return {
    names: wire.names,
    from: { nodeId: nonEmpty(wire.fromNodeId, 'DataMove.from_node_id'), hostname: wire.fromHostname },
    to: { nodeId: nonEmpty(wire.toNodeId, 'DataMove.to_node_id'), hostname: wire.toHostname },
    phase: phases.decode(wire.phase, 'DataMove.phase'),
    round: wire.round,
    since: integer(wire.since, 'DataMove.since'),
    error: wire.error,
    setAside: wire.setAside,
    untidy: wire.untidy,
  };
}
