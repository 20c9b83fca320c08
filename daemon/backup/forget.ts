// Removes backups from the repository: those that have expired, and those that a person names.
import { namesText } from '../../shared/formats/amount_text.ts';
import type { BackupDetails } from '../../shared/model/volumes/backup_work.ts';
import { dataText } from '../../shared/model/volumes/volume.ts';
import { readBackups, seriesOf } from '../../worker/backup/catalog.ts';
import { backupFailed } from '../../worker/backup/errors.ts';
import type { Snapshot } from '../../worker/backup/restic.ts';
import { expired, heldOnlyBy, lastOfEarlierGenerations, unheld } from '../../worker/backup/retention.ts';
import { idOf, namedBackup, sourceText, timeOf } from './choose.ts';
import { prune, withoutWaiting } from './prune.ts';
import { contentsOf, openKnown } from './repository.ts';
import type { Run } from './run.ts';
import { otherSeriesOf, withoutRivals } from './series.ts';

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
  if (await forget(run, expired(snapshots, { ...settings, series }))) {
    await prune(run, { isAsked: false });
  }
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
    const hasRoomToFree = await forget(run, [...heldOnlyBy(all, named), ...leftovers.map(({ id }) => id)]);
    // Before the prune, which may fail.
    for (const source of [...gone, ...named.map(sourceText)]) {
      run.tell({ Note: `Forgot backup ${source}` });
    }
    if (hasRoomToFree) {
      await prune(run, { isAsked: true });
    }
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
}

/** @returns whether there is room to free */
async function forget(run: Run, snapshotIds: readonly string[]): Promise<boolean> {
  if (snapshotIds.length === 0) {
    return false;
  }
  await run.write({ kind: 'forgetting' });
  run.tell({ Progress: 'removing old backups' });
  await withoutWaiting(run, () => run.restic.forget(snapshotIds, run.signal));
  return true;
}
