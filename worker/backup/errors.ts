// Errors of backups and restores. No message contains a password.
import { SkeinError } from '../../shared/errors.ts';

/** `backup-failed` (conflict): restic, a dump or a check has failed. */
export function backupFailed(reason: string): SkeinError {
  return new SkeinError('conflict', 'backup-failed', reason);
}

/** `backup-invalid` (invalid): a setting or a request cannot work. */
export function backupInvalid(reason: string): SkeinError {
  return new SkeinError('invalid', 'backup-invalid', reason);
}

/** `backup-program-missing` (conflict). */
export function programMissing(program: string, debianPackage: string, hostname: string): SkeinError {
  const message = `${program} is not installed on ${hostname}: run \`apt-get install ${debianPackage}\` there`;
  return new SkeinError('conflict', 'backup-program-missing', message);
}
