// Codec of a stored operation.
import type { Operation, OperationDetails, OperationState } from '../../model/operation.ts';
import { enumCodec, integer, malformed, nonEmpty, required } from '../fields.ts';
import type { Operation__Output } from '../generated/skein/v1/Operation.ts';
import type { OperationState__Output } from '../generated/skein/v1/OperationState.ts';
import type { Encoded } from '../schema.ts';
import {
  decodeBackupDetails,
  decodeRestoreDetails,
  encodeBackupDetails,
  encodeRestoreDetails,
} from './backup_work.ts';
import { decodeMoveWork, encodeMoveWork } from './data_move.ts';
import { decodeMeta, encodeMeta } from './meta.ts';
import { decodeMirrorWork, encodeMirrorWork } from './mirror.ts';
import { decodeRollout, encodeRollout } from './rollout.ts';

export const operationStates = enumCodec<OperationState__Output, OperationState>()({
  OPERATION_STATE_UNSPECIFIED: undefined,
  OPERATION_STATE_WAITING: 'waiting',
  OPERATION_STATE_RUNNING: 'running',
  OPERATION_STATE_DONE: 'done',
  OPERATION_STATE_FAILED: 'failed',
  OPERATION_STATE_CANCELLED: 'cancelled',
});

export function encodeOperation(operation: Operation): Encoded<Operation__Output> {
  return {
    id: operation.id,
    meta: encodeMeta(operation.meta),
    subject: operation.subject,
    claims: operation.claims,
    turn: operation.turn,
    author: operation.author,
    state: operationStates.encode(operation.state),
    round: operation.round,
    cancelledBy: operation.cancelledBy,
    error: operation.error,
    notes: operation.notes,
    failures: operation.failures,
    untidy: operation.untidy,
    move: operation.kind === 'move' ? encodeMoveWork(operation.move) : undefined,
    rollout: operation.kind === 'rollout' ? encodeRollout(operation.rollout) : undefined,
    backup: operation.kind === 'backup' ? encodeBackupDetails(operation.backup) : undefined,
    restore: operation.kind === 'restore' ? encodeRestoreDetails(operation.restore) : undefined,
    mirror: operation.kind === 'mirror' ? encodeMirrorWork(operation.mirror) : undefined,
  };
}

export function decodeOperation(wire: Operation__Output): Operation {
  return {
    id: nonEmpty(wire.id, 'Operation.id'),
    meta: decodeMeta(wire.meta, 'Operation'),
    subject: wire.subject,
    claims: wire.claims,
    turn: integer(wire.turn, 'Operation.turn'),
    author: wire.author,
    state: operationStates.decode(wire.state, 'Operation.state'),
    round: wire.round,
    cancelledBy: wire.cancelledBy,
    error: wire.error,
    notes: wire.notes,
    failures: wire.failures,
    untidy: wire.untidy,
    ...decodeDetails(wire),
  };
}

function decodeDetails(wire: Operation__Output): OperationDetails {
  switch (wire.variant) {
    case 'move':
      return { kind: 'move', move: decodeMoveWork(required(wire.move, 'Operation.move')) };
    case 'rollout':
      return { kind: 'rollout', rollout: decodeRollout(required(wire.rollout, 'Operation.rollout')) };
    case 'backup':
      return { kind: 'backup', backup: decodeBackupDetails(required(wire.backup, 'Operation.backup')) };
    case 'restore':
      return { kind: 'restore', restore: decodeRestoreDetails(required(wire.restore, 'Operation.restore')) };
    case 'mirror':
      return { kind: 'mirror', mirror: decodeMirrorWork(required(wire.mirror, 'Operation.mirror')) };
    default:
      throw malformed('Operation.variant', 'is missing');
  }
}
