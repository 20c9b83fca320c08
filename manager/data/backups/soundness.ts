// Decides what the store remembers of checks of the repository, and of restores that restic has failed. Pure.
import type { ClusterBackups, FailedRestore, RepositoryCheck } from '../../../shared/model/volumes/backup.ts';
import type { RepositoryContents } from '../../../shared/protocol/backup.ts';
import { beginningOf } from '../../../shared/text.ts';

/** They are part of the cluster's object, which is written often. */
const MAX_FAILED = { names: 100, errorLength: 500 };

/** After a failed restore, a check reads the whole repository. So its verdict takes the place of that failure. */
export function withCheck(before: ClusterBackups, check: RepositoryCheck): ClusterBackups {
  const { failedRestore: _, ...backups } = before;
  return { ...backups, check };
}

/** A restore from an earlier backup says nothing of the backup that has failed. */
export function withRestore(before: ClusterBackups, restore: FailedRestore): ClusterBackups {
  const { failedRestore: failed, ...backups } = before;
  if (restore.error !== '') {
    const names = [...new Set([...restore.names, ...(failed?.names ?? [])])].slice(0, MAX_FAILED.names);
    const error = beginningOf(restore.error, MAX_FAILED.errorLength);
    return { ...backups, failedRestore: { names, backup: restore.backup || (failed?.backup ?? ''), error } };
  }
  if (failed === undefined || ![restore.backup, ''].includes(failed.backup)) {
    return before;
  }
  const names = failed.names.filter((name) => !restore.names.includes(name));
  return names.length === 0 ? backups : { ...backups, failedRestore: { ...failed, names } };
}

export function withoutVerdicts(before: ClusterBackups): ClusterBackups {
  const { check: _check, failedRestore: _failed, restoredFrom: _from, ...backups } = before;
  return backups;
}

/** Drops what the store knows of another repository, and of backups that were forgotten. */
export function withVerdictsOn(before: ClusterBackups, { id, ids }: RepositoryContents): ClusterBackups {
  if ((before.repositoryId ?? id) !== id) {
    return withoutVerdicts(before);
  }
  const { restoredFrom, check, ...backups } = before;
  const exists = (backup: string) => ids.includes(backup);
  return {
    ...backups,
    ...(restoredFrom && exists(restoredFrom.id) && { restoredFrom }),
    ...(check && { check: { ...check, damagedBackups: check.damagedBackups.filter(exists) } }),
  };
}
