// Codec of the settings and outcomes of backups.
import type { BackupOutcome, ClusterBackups, Periods } from '../../model/volumes/backup.ts';
import { decodeDuration, decodeTime, encodeDuration, encodeTime, integer, required } from '../fields.ts';
import type { BackupOutcome__Output } from '../generated/skein/v1/BackupOutcome.ts';
import type { BackupPeriods__Output } from '../generated/skein/v1/BackupPeriods.ts';
import type { ClusterBackups__Output } from '../generated/skein/v1/ClusterBackups.ts';
import type { Encoded } from '../schema.ts';

export function encodeOutcome({ goodAt, oldAt, error }: BackupOutcome): Encoded<BackupOutcome__Output> {
  return { goodAtUs: encodeTime(goodAt), oldAtUs: encodeTime(oldAt), error };
}

export function decodeOutcome(wire: BackupOutcome__Output): BackupOutcome {
  return {
    goodAt: decodeTime(wire.goodAtUs, 'BackupOutcome.good_at'),
    oldAt: decodeTime(wire.oldAtUs, 'BackupOutcome.old_at'),
    error: wire.error,
  };
}

export function encodeBackups(backups: ClusterBackups): Encoded<ClusterBackups__Output> {
  const { target, passphrase, schedule, keep, periods, isAppendOnly, maxPauseMs } = backups.settings;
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
    saved: (backups.saved ?? []).map(({ name, time }) => ({ name, timeUs: encodeTime(time) })),
    imageVolumes: backups.imageVolumes ?? [],
  };
}

export function decodeBackups(wire: ClusterBackups__Output): ClusterBackups {
  const { repository, environment, sshKey, knownHosts, caCert } = required(
    wire.target,
    'ClusterBackups.target',
  );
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
    ...(wire.saved.length > 0 && {
      saved: wire.saved.map(({ name, timeUs }) => ({ name, time: decodeTime(timeUs, 'SavedName.time') })),
    }),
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
