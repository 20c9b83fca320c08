// Says what a step of the leader's daemon changes in its operation.
import { assert } from '../../../shared/errors.ts';
import type { Operation } from '../../../shared/model/operation.ts';
import type { BackupDetails, RestoreDetails } from '../../../shared/model/volumes/backup_work.ts';
import type { WorkStep } from '../../../shared/protocol/backup.ts';
import { withNotes } from '../../operations/records.ts';

/** The record is written whole for each part, and its notes must have room for what the backup lacks. */
const MAX_SAVED = 120;
const MAX_LACKS = 20;
const MAX_FAILURE_LENGTH = 4_000;

export function afterStep<O extends Operation>(operation: O, step: WorkStep, notes: readonly string[]): O {
  if (operation.kind === 'restore') {
    return withNotes({ ...operation, restore: restoreAfter(operation.restore, step) }, notes);
  }
  assert(operation.kind === 'backup', 'only backups and restores have these steps');
  if (step.kind === 'saved' && operation.backup.saved.length >= MAX_SAVED) {
    return withNotes(operation, ['Further parts are saved without a line']);
  }
  return withNotes({ ...operation, backup: backupAfter(operation.backup, step) }, notes);
}

function backupAfter(backup: BackupDetails, step: WorkStep): BackupDetails {
  switch (step.kind) {
    case 'saved':
      return { ...backup, saved: [...backup.saved, { job: step.job, key: step.key }] };
    case 'record': {
      const failure = step.failure.slice(0, MAX_FAILURE_LENGTH);
      return { ...backup, phase: 'tidying', saved: [], ...(step.made && { made: step.made }), failure };
    }
    case 'forgetting':
      return { ...backup, phase: 'forgetting' };
    default:
      return backup;
  }
}

function restoreAfter(restore: RestoreDetails, step: WorkStep): RestoreDetails {
  switch (step.kind) {
    case 'chosen':
      return { ...restore, latestAt: step.latestAt };
    case 'copied':
      return { ...restore, restored: restore.names };
    case 'commit':
      return {
        ...restore,
        restored: [...restore.restored, ...step.group.data.map(({ name }) => name)],
        lacks: [...restore.lacks, ...step.lacks].slice(0, MAX_LACKS),
      };
    default:
      return restore;
  }
}
