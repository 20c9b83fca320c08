// Frees the room of forgotten snapshots. restic frees none while any snapshot is damaged, whoever has made it.
import { counted, namesText } from '../../shared/formats/amount_text.ts';
import { readBackups, seriesOf } from '../../worker/backup/catalog.ts';
import { backupFailed, hasCode } from '../../worker/backup/errors.ts';
import type { Snapshot } from '../../worker/backup/restic.ts';
import { unheld } from '../../worker/backup/retention.ts';
import { despiteStaleLocks } from './locks.ts';
import { damagedAmong } from './read_back.ts';
import { type Run, workOf } from './run.ts';

/** Each is a run of restic. */
const MAX_JUDGED_SNAPSHOTS = 200;
const SHORT_ID_LENGTH = 8;

/** It does not wait for a living restic, because the next backup tries again. */
export function withoutWaiting(run: Run, work: () => Promise<void>): Promise<void> {
  return despiteStaleLocks(run, 'removing old backups', work, []);
}

/** @param isAsked by a person. Only then may damaged parts of unfinished backups go, which restic can still partly read */
export async function prune(run: Run, { isAsked }: { readonly isAsked: boolean }): Promise<void> {
  const { restic, signal } = run;
  const once = () => withoutWaiting(run, () => restic.prune(signal));
  try {
    await once();
  } catch (error) {
    signal.throwIfAborted();
    if (hasCode(error, 'repository-locked') || (await restic.isWhole([], signal).catch(() => true))) {
      throw error;
    }
    await clearDamaged(run, await restic.snapshots(signal), isAsked);
    await once();
  }
}

/** @throws SkeinError `backup-failed`, which names the damaged snapshots that stay */
async function clearDamaged(run: Run, snapshots: readonly Snapshot[], isAsked: boolean): Promise<void> {
  const { restic, signal } = run;
  // A sound one stays, because a living cluster may be in the middle of that backup.
  const leftovers = await damagedOf(run, unheld(snapshots));
  if (isAsked && leftovers.length > 0) {
    await withoutWaiting(run, () => restic.forget(leftovers, signal));
    run.tell({ Note: `Removed ${counted(leftovers.length, 'damaged part')} of unfinished backups` });
  }
  if (await restic.isWhole([], signal)) {
    return;
  }
  const backups = await damagedAmong(run, readBackups(snapshots));
  const strangers = await damagedOf(
    run,
    snapshots.filter((one) => seriesOf(one) === ''),
  );
  const names = [
    ...backups.map((id) => `backup ${id}`),
    ...(isAsked ? [] : leftovers).map(
      (id) => `snapshot ${id.slice(0, SHORT_ID_LENGTH)} of an unfinished backup`,
    ),
    ...strangers.map((id) => `snapshot ${id.slice(0, SHORT_ID_LENGTH)} of another program`),
  ];
  if (names.length > 0) {
    throw backupFailed(`restic frees no room until these damaged ones are forgotten: ${namesText(names)}`);
  }
}

async function damagedOf(run: Run, snapshots: readonly Snapshot[]): Promise<readonly string[]> {
  const { restic, signal } = run;
  const work = workOf(run, 'looking for damaged snapshots');
  const damaged: string[] = [];
  for (const { id } of snapshots.slice(0, MAX_JUDGED_SNAPSHOTS)) {
    if (!(await restic.whenUnlocked(work, () => restic.isWhole([id], signal)))) {
      damaged.push(id);
    }
  }
  return damaged;
}
