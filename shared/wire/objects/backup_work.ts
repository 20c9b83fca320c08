// Codecs of what a backup and a restore store.
import type { BackupDetails, MadeBackup, RestoreDetails } from '../../model/volumes/backup_work.ts';
import { decodeTime, encodeTime, enumCodec } from '../fields.ts';
import type { BackupDetails__Output } from '../generated/skein/v1/BackupDetails.ts';
import type { BackupPhase__Output } from '../generated/skein/v1/BackupPhase.ts';
import type { MadeBackup__Output } from '../generated/skein/v1/MadeBackup.ts';
import type { RestoreDetails__Output } from '../generated/skein/v1/RestoreDetails.ts';
import type { Encoded } from '../schema.ts';

const phases = enumCodec<BackupPhase__Output, BackupDetails['phase']>()({
  BACKUP_PHASE_UNSPECIFIED: undefined,
  BACKUP_PHASE_SAVING: 'saving',
  BACKUP_PHASE_TIDYING: 'tidying',
  BACKUP_PHASE_FORGETTING: 'forgetting',
});

export function encodeBackupDetails(details: BackupDetails): Encoded<BackupDetails__Output> {
  return {
    phase: phases.encode(details.phase),
    isScheduled: details.isScheduled,
    forgets: details.forgets,
    startedAtUs: encodeTime(details.startedAt),
    saved: details.saved,
    made: details.made && encodeMade(details.made),
    failure: details.failure,
  };
}

export function decodeBackupDetails(wire: BackupDetails__Output): BackupDetails {
  return {
    phase: phases.decode(wire.phase, 'BackupDetails.phase'),
    isScheduled: wire.isScheduled,
    forgets: wire.forgets,
    startedAt: decodeTime(wire.startedAtUs, 'BackupDetails.started_at'),
    saved: wire.saved.map(({ job, key }) => ({ job, key })),
    ...(wire.made && { made: decodeMade(wire.made) }),
    failure: wire.failure,
  };
}

function encodeMade({ time, ...made }: MadeBackup): Encoded<MadeBackup__Output> {
  return { ...made, timeUs: encodeTime(time) };
}

function decodeMade({ id, clusterId, timeUs, isComplete, data, images }: MadeBackup__Output): MadeBackup {
  return { id, clusterId, time: decodeTime(timeUs, 'MadeBackup.time'), isComplete, data, images };
}

export function encodeRestoreDetails({
  at,
  latestAt,
  ...details
}: RestoreDetails): Encoded<RestoreDetails__Output> {
  return { ...details, atMs: at, latestAtUs: encodeTime(latestAt) };
}

export function decodeRestoreDetails(wire: RestoreDetails__Output): RestoreDetails {
  return {
    names: wire.names,
    node: wire.node,
    as: wire.as,
    backup: wire.backup,
    ...(wire.atMs !== undefined && { at: wire.atMs }),
    homes: wire.homes.map(({ name, from, wasLost }) => ({ name, from, wasLost })),
    latestAt: decodeTime(wire.latestAtUs, 'RestoreDetails.latest_at'),
    restored: wire.restored,
    lacks: wire.lacks,
  };
}
