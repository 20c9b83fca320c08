// Reads the bodies of /skein/backups.
import type { Fields } from '../../../shared/json_fields.ts';
import {
  type BackupSettings,
  type BackupTarget,
  MIN_PASSPHRASE_CHARACTERS,
  type Periods,
} from '../../../shared/model/volumes/backup.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import { cleanTarget } from '../../../shared/mount_target.ts';
import type { RestoreWish } from '../../../shared/protocol/backup.ts';
import { timesProblem } from '../../../shared/schedule/times.ts';
import { backupInvalid } from '../../../worker/backup/errors.ts';
import type { SetRequest } from '../../backup/backups.ts';
import type { Moment } from '../../backup/choose.ts';
import type { ClusterRestore } from '../../backup/restore_cluster.ts';

const DEFAULTS = { schedule: '0 3 * * *', keep: 7, maxPauseMs: 300_000 };
const MAX_KEPT = 1_000;
const MAX_PASSPHRASE_CHARACTERS = 1_024;
const MAX_PAUSE_MS = 86_400_000;
/** Their homes change in one transaction. */
const MAX_NAMES = 100;

function readTarget(fields: Fields): BackupTarget {
  const target = fields.section('Target');
  return {
    repository: target.string('Repository'),
    environment: target.stringMap('Environment'),
    sshKey: target.string('SSHKey'),
    knownHosts: target.string('KnownHosts'),
    caCert: target.string('CACert'),
  };
}

/** What is not given stays as it is, so that new keys never shorten how long backups are kept. */
export function readSettings(fields: Fields, before: BackupSettings | undefined): BackupSettings {
  if (before === undefined && !fields.has('Target')) {
    throw backupInvalid('backups have no target yet: name one, and its keys');
  }
  const { target, passphrase } =
    before === undefined || fields.has('Target')
      ? { target: readTarget(fields), passphrase: fields.string('Passphrase') }
      : before;
  const schedule = fields.optionalString('Schedule') ?? (before ?? DEFAULTS).schedule;
  const keep = fields.optionalNumber('Keep') ?? (before ?? DEFAULTS).keep;
  const maxPauseMs = Math.round(fields.optionalDurationMs('MaxPause') ?? (before ?? DEFAULTS).maxPauseMs);
  const problem = timesProblem({ expression: schedule, timeZone: 'UTC' });
  if (problem !== undefined) {
    throw backupInvalid(problem);
  }
  if (keep < 1 || keep > MAX_KEPT) {
    throw backupInvalid(`keep between 1 and ${MAX_KEPT} backups`);
  }
  if (maxPauseMs < 1_000 || maxPauseMs > MAX_PAUSE_MS) {
    throw backupInvalid('the longest pause must be between a second and a day');
  }
  if (passphrase.length < MIN_PASSPHRASE_CHARACTERS || passphrase.length > MAX_PASSPHRASE_CHARACTERS) {
    throw backupInvalid(
      `SKEIN_PASSPHRASE needs ${MIN_PASSPHRASE_CHARACTERS} to ${MAX_PASSPHRASE_CHARACTERS} characters: it seals every key of the cluster`,
    );
  }
  if (Object.values(target.environment).includes(passphrase)) {
    throw backupInvalid('SKEIN_PASSPHRASE must differ from the other passwords, because workers get those');
  }
  const periods = readPeriods(fields, before?.periods);
  const isAppendOnly = fields.optionalBoolean('AppendOnly') ?? before?.isAppendOnly;
  return {
    target,
    passphrase,
    schedule,
    keep,
    ...(Object.values(periods).some((count) => count > 0) && { periods }),
    ...(isAppendOnly && { isAppendOnly }),
    maxPauseMs,
  };
}

function readPeriods(fields: Fields, before: Periods | undefined): Periods {
  const count = (name: string, present = 0) => {
    const value = fields.optionalUnsigned(name) ?? present;
    if (value > MAX_KEPT) {
      throw backupInvalid(`keep backups of at most ${MAX_KEPT} hours, days, weeks or months`);
    }
    return value;
  };
  return {
    hourly: count('KeepHourly', before?.hourly),
    daily: count('KeepDaily', before?.daily),
    weekly: count('KeepWeekly', before?.weekly),
    monthly: count('KeepMonthly', before?.monthly),
  };
}

export function readSetRequest(fields: Fields): SetRequest {
  return {
    update: (before) => readSettings(fields, before),
    namesTarget: fields.has('Target'),
    isNewRepository: fields.boolean('NewRepository'),
  };
}

export function readBackupIds(fields: Fields): readonly string[] {
  const ids = fields.strings('IDs');
  if (ids.length === 0 || ids.length > MAX_KEPT || ids.some((id) => !/^[\da-f]{8,64}$/.test(id))) {
    throw backupInvalid(
      `name 1 to ${MAX_KEPT} backups by their whole IDs, as \`skein backup ls\` shows them`,
    );
  }
  return ids;
}

export function readMoment(fields: Fields): Moment {
  return { backup: fields.string('Backup'), at: fields.optionalNumber('At') };
}

export function readWish(fields: Fields): RestoreWish {
  const clean = (name: string) => (isFolder(name) ? cleanTarget(name) : name);
  const names = [...new Set(fields.strings('Names').map(clean))];
  if (names.length > MAX_NAMES) {
    throw backupInvalid(`name at most ${MAX_NAMES} volumes or folders`);
  }
  if (fields.optionalString('As') === '') {
    throw backupInvalid('the new name is empty');
  }
  return { names, node: fields.string('Node'), as: clean(fields.string('As')) };
}

export function readClusterRestore(fields: Fields): ClusterRestore {
  return {
    target: readTarget(fields),
    passphrase: fields.string('Passphrase'),
    moment: readMoment(fields),
    loss: fields.boolean('KeepWorkers') ? 'managers' : 'all',
    addresses: {
      listenAddr: fields.string('ListenAddr'),
      advertiseAddr: fields.string('AdvertiseAddr'),
      dataPathAddr: fields.string('DataPathAddr'),
    },
  };
}
