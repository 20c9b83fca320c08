// Removes backups from the repository: those that have expired, and those that a person names.
import { counted, namesText } from '../../shared/formats/amount_text.ts';
import type { BackupDetails } from '../../shared/model/volumes/backup_work.ts';
import { dataText } from '../../shared/model/volumes/volume.ts';
import { readBackups, seriesOf } from '../../worker/backup/catalog.ts';
import { backupFailed, hasCode } from '../../worker/backup/errors.ts';
import type { Snapshot } from '../../worker/backup/restic.ts';
import { expired, heldOnlyBy, lastOfEarlierGenerations, unheld } from '../../worker/backup/retention.ts';
import { idOf, namedBackup, sourceText, timeOf } from './choose.ts';
import { despiteStaleLocks } from './locks.ts';
import { contentsOf, openKnown } from './repository.ts';
import { type Run, workOf } from './run.ts';
import { otherSeriesOf, withoutRivals } from './series.ts';

/** Each is a run of restic. */
const MAX_JUDGED_LEFTOVERS = 200;

/** After a complete backup. */
export async function forgetExpired(run: Run, snapshots: readonly Snapshot[]): Promise<void> {
  const { series, settings } = run.backups;
  if (settings.isAppendOnly) {
    return;
  }
  const { clusterId } = run.node.status();
  const all = readBackups(snapshots).filter((one) => one.clusterId === clusterId);
  const history = withoutRivals(all, otherSeriesOf(all, clusterId, run.backups, run.clock.now()));
  // In a drill, the last backup of the former series is the newest one of a living cluster.
  const spared = lastOfEarlierGenerations(history).filter(({ backup }) => backup.series === series);
  for (const backup of new Set(spared.map((one) => one.backup))) {
    const names = spared.filter((one) => one.backup === backup).map(({ name }) => dataText(name));
    run.tell({
      Note: `Kept backup ${idOf(backup)} of ${timeOf(backup)}, the last one with earlier data of ${namesText(names)}. \`skein backup forget ${idOf(backup)}\` gives it up`,
    });
  }
  await remove(run, expired(snapshots, { ...settings, series }));
}

export async function forgetNamed(
  run: Run,
  { forgets, phase }: Pick<BackupDetails, 'forgets' | 'phase'>,
): Promise<void> {
  const { restic, backups, node, signal } = run;
  if (backups.settings.isAppendOnly) {
    throw backupFailed(
      'the target is append-only: let its server delete, then run `skein backup set --append-only=false`',
    );
  }
  const repositoryId = await openKnown(restic, backups, signal);
  const snapshots = await restic.snapshots(signal);
  const all = readBackups(snapshots);
  // An earlier attempt may have removed some.
  const gone =
    phase === 'forgetting'
      ? forgets.filter((id) => !all.some(({ snapshotId }) => snapshotId.startsWith(id)))
      : [];
  const named = [...new Set(forgets.filter((id) => !gone.includes(id)).map((id) => namedBackup(all, id)))];
  const leftovers = unheld(snapshots).filter((one) => seriesOf(one) === backups.series);
  try {
    await remove(run, [...heldOnlyBy(all, named), ...leftovers.map(({ id }) => id)]);
  } finally {
    // A removal that fails half way has changed the repository too.
    const contents = contentsOf(
      repositoryId,
      await restic.snapshots(signal),
      node.status().clusterId,
      backups,
    );
    await run.write({ kind: 'change', change: { kind: 'contents', contents } });
  }
  for (const source of [...gone, ...named.map(sourceText)]) {
    run.tell({ Note: `Forgot backup ${source}` });
  }
}

/** It does not wait for a living restic, because the next backup tries again. */
async function remove(run: Run, snapshotIds: readonly string[]): Promise<void> {
  const { restic, signal } = run;
  const forget = (ids: readonly string[]) =>
    despiteStaleLocks(run, 'removing old backups', () => restic.forget(ids, signal), []);
  if (snapshotIds.length === 0) {
    return;
  }
  await run.write({ kind: 'forgetting' });
  run.tell({ Progress: 'removing old backups' });
  try {
    await forget(snapshotIds);
  } catch (error) {
    signal.throwIfAborted();
    const damaged = hasCode(error, 'repository-locked')
      ? []
      : await damagedLeftovers(run, snapshotIds).catch(() => []);
    if (damaged.length === 0) {
      throw error;
    }
    await forget(damaged);
    run.tell({
      Note: `Removed ${counted(damaged.length, 'damaged part')} of backups that were never finished`,
    });
  }
}

/**
 * restic prunes nothing while a damaged snapshot is left, even one that belongs to no backup.
 * A sound one stays, because a living cluster may be in the middle of that backup.
 * @param forgotten while one of these is left, the removal has failed for another reason
 */
async function damagedLeftovers(run: Run, forgotten: readonly string[]): Promise<readonly string[]> {
  const { restic, signal } = run;
  const snapshots = await restic.snapshots(signal);
  if (snapshots.some(({ id }) => forgotten.includes(id))) {
    return [];
  }
  const work = workOf(run, 'looking for damaged snapshots');
  const damaged: string[] = [];
  for (const { id } of unheld(snapshots).slice(0, MAX_JUDGED_LEFTOVERS)) {
    if (!(await restic.whenUnlocked(work, () => restic.isWhole([id], signal)))) {
      damaged.push(id);
    }
  }
  return damaged;
}
