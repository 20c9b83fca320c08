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

/** `repository-locked` (conflict): another restic has a lock, or has left one. */
export function repositoryLocked(reason: string): SkeinError {
  return new SkeinError('conflict', 'repository-locked', reason);
}

/** `repository-closed` (conflict): restic finds no repository. It may be missing, or the login may be wrong. */
export function repositoryClosed(reason: string): SkeinError {
  return new SkeinError('conflict', 'repository-closed', reason);
}

export function hasCode(error: unknown, code: 'repository-locked' | 'repository-closed'): boolean {
  return error instanceof SkeinError && error.code === code;
}
