// Codecs of the record of a mirror, and of the operation that changes one.
import type { MoveEnd } from '../../model/volumes/data_move.ts';
import type { Mirror, MirrorState, MirrorWork } from '../../model/volumes/mirror.ts';
import { decodeTime, encodeTime, enumCodec, integer, nonEmpty, required } from '../fields.ts';
import type { Mirror__Output } from '../generated/skein/v1/Mirror.ts';
import type { MirrorNode__Output } from '../generated/skein/v1/MirrorNode.ts';
import type { MirrorPhase__Output } from '../generated/skein/v1/MirrorPhase.ts';
import type { MirrorState__Output } from '../generated/skein/v1/MirrorState.ts';
import type { MirrorWork__Output } from '../generated/skein/v1/MirrorWork.ts';
import type { Encoded } from '../schema.ts';
import { decodeMeta, encodeMeta } from './meta.ts';

export const mirrorStates = enumCodec<MirrorState__Output, MirrorState>()({
  MIRROR_STATE_UNSPECIFIED: undefined,
  MIRROR_STATE_ALONE: 'alone',
  MIRROR_STATE_COPYING: 'copying',
  MIRROR_STATE_CURRENT: 'current',
  MIRROR_STATE_PARTING: 'parting',
  MIRROR_STATE_UNKNOWN: 'unknown',
  MIRROR_STATE_ENDED: 'ended',
});

const phases = enumCodec<MirrorPhase__Output, MirrorWork['phase']>()({
  MIRROR_PHASE_UNSPECIFIED: undefined,
  MIRROR_PHASE_PREPARING: 'preparing',
  MIRROR_PHASE_CONVERTING: 'converting',
  MIRROR_PHASE_SYNCING: 'syncing',
});

export function encodeMirror({ changedAt, behindSince, ...record }: Mirror): Encoded<Mirror__Output> {
  return {
    ...record,
    meta: encodeMeta(record.meta),
    state: mirrorStates.encode(record.state),
    mirror: record.mirror,
    successor: record.successor,
    changedAtUs: encodeTime(changedAt),
    behindSinceUs: behindSince === undefined ? undefined : encodeTime(behindSince),
  };
}

export function decodeMirror(wire: Mirror__Output): Mirror {
  return {
    id: nonEmpty(wire.id, 'Mirror.id'),
    meta: decodeMeta(wire.meta, 'Mirror'),
    names: wire.names,
    held: wire.held.map(({ name, origin }) => ({ name, origin })),
    sizeBytes: integer(wire.sizeBytes, 'Mirror.size_bytes'),
    number: wire.number,
    isLabelled: wire.isLabelled,
    isNew: wire.isNew,
    state: mirrorStates.decode(wire.state, 'Mirror.state'),
    epoch: integer(wire.epoch, 'Mirror.epoch'),
    changedAt: decodeTime(wire.changedAtUs, 'Mirror.changed_at'),
    home: decodeNode(required(wire.home, 'Mirror.home')),
    ...(wire.mirror && { mirror: decodeNode(wire.mirror) }),
    ...(wire.successor && { successor: decodeNode(wire.successor) }),
    former: wire.former.map((node) => ({ ...decodeNode(node), keepsFiles: node.keepsFiles })),
    linkKey: wire.linkKey,
    wasCurrent: wire.wasCurrent,
    ...(wire.behindSinceUs !== undefined && {
      behindSince: decodeTime(wire.behindSinceUs, 'Mirror.behind_since'),
    }),
    copy: integer(wire.copy, 'Mirror.copy'),
    needsFullCopy: wire.needsFullCopy,
  };
}

export function encodeMirrorWork(work: MirrorWork): Encoded<MirrorWork__Output> {
  return { ...work, phase: phases.encode(work.phase) };
}

export function decodeMirrorWork({ mirrorId, names, isEnd, phase }: MirrorWork__Output): MirrorWork {
  return { mirrorId, names, isEnd, phase: phases.decode(phase, 'MirrorWork.phase') };
}

function decodeNode({ nodeId, hostname }: MirrorNode__Output): MoveEnd {
  return { nodeId: nonEmpty(nodeId, 'MirrorNode.node_id'), hostname };
}
