// Codec of the records of volumes and bound folders.
import type { Storage } from '../../model/volumes/storage.ts';
import type { Copy, LastUse, Volume } from '../../model/volumes/volume.ts';
import { decodeTime, encodeTime, enumCodec, integer, nonEmpty, required } from '../fields.ts';
import type { CopyState__Output } from '../generated/skein/v1/CopyState.ts';
import type { LastUse__Output } from '../generated/skein/v1/LastUse.ts';
import type { Storage__Output } from '../generated/skein/v1/Storage.ts';
import type { Volume__Output } from '../generated/skein/v1/Volume.ts';
import type { VolumeCopy__Output } from '../generated/skein/v1/VolumeCopy.ts';
import type { VolumeSpec__Output } from '../generated/skein/v1/VolumeSpec.ts';
import { decodeAnnotations, decodeMeta, encodeAnnotations, encodeMeta } from './meta.ts';
import type { Encoded } from '../schema.ts';
import { decodeDataMove, encodeDataMove } from './data_move.ts';
import { decodeCopyCount, decodeMark, troubleCodec } from './mark.ts';
import { decodeOutcome, encodeOutcome } from './backup.ts';

export const storageCodec = enumCodec<Storage__Output, Storage>()({
  STORAGE_LOCAL: 'local',
  STORAGE_SHARED: 'shared',
  STORAGE_NONE: 'none',
});

const copyState = enumCodec<CopyState__Output, Copy['state']>()({
  COPY_STATE_UNSPECIFIED: undefined,
  COPY_STATE_PLANNED: 'planned',
  COPY_STATE_HOME: 'home',
  COPY_STATE_LEFT: 'left',
});

function encodeLastUse({ since, endedAt, ...use }: LastUse): Encoded<LastUse__Output> {
  return {
    ...use,
    sinceUs: encodeTime(since),
    endedAtUs: endedAt === undefined ? undefined : encodeTime(endedAt),
  };
}

function decodeLastUse(use: LastUse__Output): LastUse {
  const { path, stack, image, imagePaths, settings, sinceUs, endedAtUs } = use;
  return {
    path,
    stack,
    image,
    imagePaths,
    settings,
    since: decodeTime(sinceUs, 'LastUse.since'),
    ...(endedAtUs !== undefined && { endedAt: decodeTime(endedAtUs, 'LastUse.ended_at') }),
  };
}

function encodeCopy({ restoredAt, beganAt, ...copy }: Copy): Encoded<VolumeCopy__Output> {
  return {
    ...copy,
    state: copyState.encode(copy.state),
    storage: storageCodec.encode(copy.storage),
    writers: copy.writers.map((writer) => ({
      ...writer,
      lastUse: writer.lastUse && encodeLastUse(writer.lastUse),
    })),
    backup: copy.backup && encodeOutcome(copy.backup),
    mark: copy.mark,
    nextMark: copy.nextMark,
    chosen: copy.chosen,
    lineage: copy.lineage ?? [],
    trouble: copy.trouble && troubleCodec.encode(copy.trouble),
    restoredAtUs: restoredAt === undefined ? undefined : encodeTime(restoredAt),
    beganAtUs: beganAt === undefined ? undefined : encodeTime(beganAt),
    isDatabase: copy.isDatabase === true,
  };
}

function decodeCopy(wire: VolumeCopy__Output): Copy {
  return {
    nodeId: nonEmpty(wire.nodeId, 'VolumeCopy.node_id'),
    hostname: wire.hostname,
    state: copyState.decode(wire.state, 'VolumeCopy.state'),
    storage: storageCodec.decode(wire.storage, 'VolumeCopy.storage'),
    writers: wire.writers.map(({ service, slot, constraints, lastUse }) => ({
      service,
      slot: integer(slot, 'VolumeWriter.slot'),
      constraints,
      ...(lastUse && { lastUse: decodeLastUse(lastUse) }),
    })),
    apart: wire.apart,
    ...(wire.isDatabase && { isDatabase: true }),
    ...(wire.backup && { backup: decodeOutcome(wire.backup) }),
    ...(wire.mark && { mark: decodeMark(wire.mark) }),
    ...(wire.nextMark && { nextMark: decodeMark(wire.nextMark) }),
    ...(wire.chosen !== undefined && { chosen: wire.chosen }),
    ...(wire.lineage.length > 0 && { lineage: wire.lineage.map(decodeMark) }),
    ...(wire.trouble !== undefined && { trouble: troubleCodec.decode(wire.trouble, 'VolumeCopy.trouble') }),
    ...(wire.beganAtUs !== undefined && { beganAt: decodeTime(wire.beganAtUs, 'VolumeCopy.began_at') }),
    ...(wire.restoredAtUs !== undefined && {
      restoredAt: decodeTime(wire.restoredAtUs, 'VolumeCopy.restored_at'),
    }),
  };
}

export function encodeVolume(volume: Volume): Encoded<Volume__Output> {
  return {
    id: volume.id,
    meta: encodeMeta(volume.meta),
    spec: { annotations: encodeAnnotations(volume.spec), driver: volume.spec.driver },
    copy: volume.copy && encodeCopy(volume.copy),
    move: volume.move && encodeDataMove(volume.move),
    counts: volume.counts ?? [],
  };
}

function decodeVolumeSpec(wire: VolumeSpec__Output): Volume['spec'] {
  return { ...decodeAnnotations(wire.annotations, 'VolumeSpec'), driver: wire.driver };
}

export function decodeVolume(wire: Volume__Output): Volume {
  return {
    id: nonEmpty(wire.id, 'Volume.id'),
    meta: decodeMeta(wire.meta, 'Volume'),
    spec: decodeVolumeSpec(required(wire.spec, 'Volume.spec')),
    ...(wire.copy && { copy: decodeCopy(wire.copy) }),
    ...(wire.move && { move: decodeDataMove(wire.move) }),
    ...(wire.counts.length > 0 && { counts: wire.counts.map(decodeCopyCount) }),
  };
}
