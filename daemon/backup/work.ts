// Does a backup or a restore from its stored phase on, for an attempt of the leader or for a request.
import { ChildAbort } from '../../shared/async/child_abort.ts';
import type { Clock } from '../../shared/clock.ts';
import { readableMessage, SkeinError } from '../../shared/errors.ts';
import type { BackupTarget } from '../../shared/model/volumes/backup.ts';
import type { MadeBackup } from '../../shared/model/volumes/backup_work.ts';
import type { AttemptId, BackupWork } from '../../shared/protocol/backup.ts';
import { backupFailed } from '../../worker/backup/errors.ts';
import type { Restic } from '../../worker/backup/restic.ts';
import { madeOf } from './choose.ts';
import { forgetNamed } from './forget.ts';
import { AttemptJournal, contextOf, type Journal } from './journal.ts';
import { makeBackup } from './make_backup.ts';
import { restoreHomes } from './restore_homes.ts';
import type { BackupNode, Run } from './run.ts';

export interface WorkDependencies {
  readonly clock: Clock;
  readonly node: BackupNode;
  readonly open: (target: BackupTarget) => Restic;
}

export async function runOf(
  { clock, node, open }: WorkDependencies,
  { operation, signal, tell, write }: Journal,
): Promise<Run> {
  const { backups } = await node.backup().getSettings(contextOf(signal));
  if (backups === undefined) {
    throw backupFailed('backups have no target: see `skein backup set --help`');
  }
  return {
    ...contextOf(signal),
    operation,
    tell,
    write,
    clock,
    node,
    backups,
    restic: open(backups.settings.target),
  };
}

/** @returns the backup, if the work makes one */
export async function doWork(run: Run, work: BackupWork): Promise<MadeBackup | undefined> {
  if (work.kind === 'restore') {
    await restoreHomes(run, work.restore);
  } else if (work.backup.forgets.length > 0) {
    await forgetNamed(run, work.backup);
  } else {
    return madeOf(await makeBackup(run, work.backup));
  }
  return undefined;
}

/** @returns why the work has failed for good, or nothing. After a rejection, another attempt may succeed */
export async function doAttempt(
  dependencies: WorkDependencies,
  attempt: AttemptId,
  ...signals: readonly AbortSignal[]
): Promise<string> {
  const manager = dependencies.node.backup();
  const journal = new AttemptJournal(manager, attempt, new ChildAbort(...signals));
  try {
    const work = await manager.getWork(attempt, contextOf(journal.signal));
    await doWork(await runOf(dependencies, journal), work);
    return '';
  } catch (error) {
    if (error instanceof SkeinError && error.retryable) {
      throw error;
    }
    return readableMessage(error);
  } finally {
    await journal.close();
  }
}
