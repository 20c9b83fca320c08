// Tells the store whether restic could read what a restore asked for. A refusal of skein, or a cancel, says nothing of that.
import { readableMessage } from '../../shared/errors.ts';
import { namesText } from '../../shared/formats/amount_text.ts';
import type { FailedRestore } from '../../shared/model/volumes/backup.ts';
import { dataText } from '../../shared/model/volumes/volume.ts';
import { type Backup, readBackups } from '../../worker/backup/catalog.ts';
import { isResticFailure } from '../../worker/backup/restic_reason.ts';
import type { Run } from './run.ts';
import { noteVanished } from './vanished.ts';

export async function backupsToRestore(
  run: Run,
): Promise<{ readonly backups: readonly Backup[]; readonly vanished: string | undefined }> {
  const snapshots = await watchRestic(run, { names: [], backup: '' }, () => run.restic.snapshots(run.signal));
  return { backups: readBackups(snapshots), vanished: await noteVanished(run, snapshots) };
}

/** Does a step of a restore, and stores a failure if it is restic's own. */
export async function watchRestic<T>(
  run: Run,
  restore: Omit<FailedRestore, 'error'>,
  step: () => Promise<T>,
): Promise<T> {
  // Only the leader can write, and any manager reads a dump.
  const note = (error: string) =>
    run
      .write({ kind: 'change', change: { kind: 'read', restore: { ...restore, error } } })
      .catch(() => undefined);
  try {
    const result = await step();
    if (run.backups.failedRestore !== undefined) {
      await note('');
    }
    return result;
  } catch (error) {
    if (!run.signal.aborted && isResticFailure(readableMessage(error))) {
      const what =
        restore.names.length === 0
          ? 'the list of backups'
          : `${namesText(restore.names.map(dataText))} of backup ${restore.backup}`;
      await note(`${what}: ${readableMessage(error)}`);
    }
    throw error;
  }
}
