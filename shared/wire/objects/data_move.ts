// Codec of a move of volumes.
import type { DataMove, MovePhase, MoveWork } from '../../model/volumes/data_move.ts';
import { enumCodec, integer, malformed, nonEmpty } from '../fields.ts';
import type { DataMove__Output } from '../generated/skein/v1/DataMove.ts';
import type { MovePhase__Output } from '../generated/skein/v1/MovePhase.ts';
import type { MoveWork__Output } from '../generated/skein/v1/MoveWork.ts';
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

export function encodeDataMove(move: DataMove): Encoded<DataMove__Output> {
  const { round, error, untidy } = move;
  return { ...encodeCommon(move), round, error, untidy };
}

export function decodeDataMove(wire: DataMove__Output): DataMove {
  const { round, error, untidy } = wire;
  return { ...decodeCommon(wire, 'DataMove'), round, error, untidy };
}

export function encodeMoveWork(move: MoveWork): Encoded<MoveWork__Output> {
  return { ...encodeCommon(move), sealedRound: move.sealedRound };
}

export function decodeMoveWork(wire: MoveWork__Output): MoveWork {
  const { phase, ...common } = decodeCommon(wire, 'MoveWork');
  if (phase === 'done' || phase === 'failed') {
    throw malformed('MoveWork.phase', 'names a result');
  }
  return { ...common, phase, sealedRound: wire.sealedRound };
}

function encodeCommon({ names, from, to, phase, since, setAside }: DataMove | MoveWork) {
  return {
    names,
    fromNodeId: from.nodeId,
    fromHostname: from.hostname,
    toNodeId: to.nodeId,
    toHostname: to.hostname,
    phase: phases.encode(phase),
    since,
    setAside,
  };
}

function decodeCommon(wire: DataMove__Output | MoveWork__Output, message: string) {
  return {
    names: wire.names,
    from: { nodeId: nonEmpty(wire.fromNodeId, `${message}.from_node_id`), hostname: wire.fromHostname },
    to: { nodeId: nonEmpty(wire.toNodeId, `${message}.to_node_id`), hostname: wire.toHostname },
    phase: phases.decode(wire.phase, `${message}.phase`),
    since: integer(wire.since, `${message}.since`),
    setAside: wire.setAside,
  };
}
