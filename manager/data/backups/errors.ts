// Errors of backups and their files. No message contains a secret.
import { SkeinError } from '../../../shared/errors.ts';

/** `backup-failed` (conflict): a backup or a restore cannot begin, or has failed for good. */
export function backupFailed(reason: string): SkeinError {
  return new SkeinError('conflict', 'backup-failed', reason);
}

/** `backup-damaged` (invalid): the file is not a backup, is incomplete, or was changed. */
export function backupDamaged(problem: string, cause?: unknown): SkeinError {
  return new SkeinError(
    'invalid',
    'backup-damaged',
    `this is not a complete backup of a swarm: ${problem}. Nothing was restored. Use another copy of the file`,
    { cause },
  );
}

/** `backup-secret-wrong` (invalid): the first record cannot be opened. */
export function backupSecretWrong(kind: 'passphrase' | 'unlock key'): SkeinError {
  return new SkeinError(
    'invalid',
    'backup-secret-wrong',
    `this ${kind} does not open the backup: it is the wrong one, or the file was changed. Nothing was restored`,
  );
}

/** `backup-secret-other` (invalid): the backup needs the other kind of secret. */
export function backupNeeds(kind: 'passphrase' | 'unlock key'): SkeinError {
  return new SkeinError(
    'invalid',
    'backup-secret-other',
    `this backup is sealed by ${kind === 'passphrase' ? 'a passphrase' : "the swarm's unlock key"}: give that one`,
  );
}

/** `backup-newer` (invalid): a newer skein wrote it. */
export function backupNewer(version: number, known: number): SkeinError {
  return new SkeinError(
    'invalid',
    'backup-newer',
    `the backup has format version ${version}, this skein reads up to ${known}: restore it with the newer skein that wrote it`,
  );
}

/** `backup-passphrase-short` (invalid). */
export function passphraseTooShort(least: number): SkeinError {
  return new SkeinError(
    'invalid',
    'backup-passphrase-short',
    `the passphrase of a backup needs at least ${least} characters: the file holds every key of the swarm`,
  );
}
