// Codec of the settings and outcomes of backups.
import type {
  BackupOutcome,
  ClusterBackups,
  Periods,
  SavedForm,
  SavedName,
} from '../../model/volumes/backup.ts';
import {
  decodeDuration,
  decodeTime,
  encodeDuration,
  encodeTime,
  enumCodec,
  integer,
  required,
} from '../fields.ts';
import type { BackupOutcome__Output } from '../generated/skein/v1/BackupOutcome.ts';
import type { BackupPeriods__Output } from '../generated/skein/v1/BackupPeriods.ts';
import type { ClusterBackups__Output } from '../generated/skein/v1/ClusterBackups.ts';
import type { SavedForm__Output } from '../generated/skein/v1/SavedForm.ts';
import type { SavedName__Output } from '../generated/skein/v1/SavedName.ts';
import type { Encoded } from '../schema.ts';

const savedForm = enumCodec<SavedForm__Output, SavedForm>()({
  SAVED_FORM_UNSPECIFIED: undefined,
  SAVED_FORM_FILES: 'files',
  SAVED_FORM_DUMP: 'dump',
});

export function encodeOutcome({
  goodAt,
  oldAt,
  error,
  holds,
}: BackupOutcome): Encoded<BackupOutcome__Output> {
  return {
    goodAtUs: encodeTime(goodAt),
    oldAtUs: encodeTime(oldAt),
    error,
    holds: holds && savedForm.encode(holds),
  };
}

export function decodeOutcome(wire: BackupOutcome__Output): BackupOutcome {
  return {
    goodAt: decodeTime(wire.goodAtUs, 'BackupOutcome.good_at'),
    oldAt: decodeTime(wire.oldAtUs, 'BackupOutcome.old_at'),
    error: wire.error,
    ...(wire.holds !== undefined && { holds: savedForm.decode(wire.holds, 'BackupOutcome.holds') }),
  };
}

export function encodeBackups(backups: ClusterBackups): Encoded<ClusterBackups__Output> {
  const { target, passphrase, schedule, keep, periods, isAppendOnly, maxPauseMs } = backups.settings;
  const { seriesAt, restoredFrom, check, failedRestore } = backups;
  return {
    target,
    passphrase,
    schedule,
    keep,
    periods,
    isAppendOnly: isAppendOnly === true,
    maxPauseNs: encodeDuration(maxPauseMs),
    series: backups.series,
    isPaused: backups.isPaused,
    dueAtUs: encodeTime(backups.dueAt),
    outcome: encodeOutcome(backups.outcome),
    pruneError: backups.pruneError,
    repositoryId: backups.repositoryId ?? '',
    saved: (backups.saved ?? []).map(encodeSaved),
    imageVolumes: backups.imageVolumes ?? [],
    seriesAtUs: seriesAt === undefined ? undefined : encodeTime(seriesAt),
    restoredFrom: restoredFrom && { id: restoredFrom.id, timeUs: encodeTime(restoredFrom.time) },
    check: check && {
      checkedAtUs: encodeTime(check.checkedAt),
      damage: check.damage,
      corruptFiles: check.corruptFiles,
      damagedBackups: check.damagedBackups,
    },
    failedRestore,
  };
}

export function decodeBackups(wire: ClusterBackups__Output): ClusterBackups {
  const { repository, environment, sshKey, knownHosts, caCert } = required(
    wire.target,
    'ClusterBackups.target',
  );
  const { seriesAtUs, restoredFrom, check, failedRestore } = wire;
  return {
    settings: {
      target: { repository, environment, sshKey, knownHosts, caCert },
      passphrase: wire.passphrase,
      schedule: wire.schedule,
      keep: integer(wire.keep, 'ClusterBackups.keep'),
      ...(wire.periods && { periods: decodePeriods(wire.periods) }),
      ...(wire.isAppendOnly && { isAppendOnly: true }),
      maxPauseMs: decodeDuration(wire.maxPauseNs),
    },
    series: wire.series,
    isPaused: wire.isPaused,
    dueAt: decodeTime(wire.dueAtUs, 'ClusterBackups.due_at'),
    outcome: decodeOutcome(required(wire.outcome, 'ClusterBackups.outcome')),
    pruneError: wire.pruneError,
    ...(wire.repositoryId !== '' && { repositoryId: wire.repositoryId }),
    ...(wire.imageVolumes.length > 0 && {
      imageVolumes: wire.imageVolumes.map(({ serviceId, target }) => ({ serviceId, target })),
    }),
    ...(wire.saved.length > 0 && { saved: wire.saved.map(decodeSaved) }),
    ...(seriesAtUs !== undefined && { seriesAt: decodeTime(seriesAtUs, 'ClusterBackups.series_at') }),
    ...(restoredFrom && {
      restoredFrom: { id: restoredFrom.id, time: decodeTime(restoredFrom.timeUs, 'ChosenBackup.time') },
    }),
    ...(check && {
      check: {
        checkedAt: decodeTime(check.checkedAtUs, 'RepositoryCheck.checked_at'),
        damage: check.damage,
        corruptFiles: check.corruptFiles,
        damagedBackups: check.damagedBackups,
      },
    }),
    ...(failedRestore && {
      failedRestore: { names: failedRestore.names, backup: failedRestore.backup, error: failedRestore.error },
    }),
  };
}

function encodeSaved({ name, time, mark = '', holds }: SavedName): Encoded<SavedName__Output> {
  return { name, timeUs: encodeTime(time), mark, holds: holds && savedForm.encode(holds) };
}

function decodeSaved({ name, timeUs, mark, holds }: SavedName__Output): SavedName {
  return {
    name,
    time: decodeTime(timeUs, 'SavedName.time'),
    ...(mark !== '' && { mark }),
    ...(holds !== undefined && { holds: savedForm.decode(holds, 'SavedName.holds') }),
  };
}

function decodePeriods({ hourly, daily, weekly, monthly }: BackupPeriods__Output): Periods {
  return {
    hourly: integer(hourly, 'BackupPeriods.hourly'),
    daily: integer(daily, 'BackupPeriods.daily'),
    weekly: integer(weekly, 'BackupPeriods.weekly'),
    monthly: integer(monthly, 'BackupPeriods.monthly'),
  };
}
