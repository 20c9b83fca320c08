// Codec of the settings and outcomes of backups.
import type { BackupOutcome, ClusterBackups } from '../../model/volumes/backup.ts';
import { decodeDuration, decodeTime, encodeDuration, encodeTime, integer, required } from '../fields.ts';
import type { BackupOutcome__Output } from '../generated/skein/v1/BackupOutcome.ts';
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
  const { target, passphrase, schedule, keep, maxPauseMs } = backups.settings;
  return {
    target,
    passphrase,
    schedule,
    keep,
    maxPauseNs: encodeDuration(maxPauseMs),
    series: backups.series,
    isPaused: backups.isPaused,
    dueAtUs: encodeTime(backups.dueAt),
    outcome: encodeOutcome(backups.outcome),
    pruneError: backups.pruneError,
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
      maxPauseMs: decodeDuration(wire.maxPauseNs),
    },
    series: wire.series,
    isPaused: wire.isPaused,
    dueAt: decodeTime(wire.dueAtUs, 'ClusterBackups.due_at'),
    outcome: decodeOutcome(required(wire.outcome, 'ClusterBackups.outcome')),
    pruneError: wire.pruneError,
  };
}
