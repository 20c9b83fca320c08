// Has restic check the repository after a backup, and repairs what needs no person. It deletes no data and no snapshot.
import { readableMessage } from '../../shared/errors.ts';
import type { ClusterBackups, RepositoryCheck } from '../../shared/model/volumes/backup.ts';
import type { Backup } from '../../worker/backup/catalog.ts';
import type { Damage } from '../../worker/backup/restic_reason.ts';
import { idOf } from './choose.ts';
import { despiteStaleLocks } from './locks.ts';
import { type Run, workOf } from './run.ts';

const DAY_MS = 86_400_000;
/** Each day has one. A share may wait six days for its backup, so none stays unread for more than 30. */
const SHARES = 24;
/** Each share is a run of restic, which reads the index again. With more than these, one run reads everything. */
const MAX_SHARES_AT_ONCE = 7;
const EVERYTHING = '100%';
/** What restic picks at random for a person's backup. It is all of a small repository. */
const SAMPLE = '128M';
/** Each is a run of restic, and an id in the store. */
const MAX_JUDGED_BACKUPS = 200;

export function isSuspect({ check, failedRestore }: ClusterBackups): boolean {
  return Boolean(check?.damage) || failedRestore !== undefined;
}

/** The data that is due, as restic's subsets. An empty one reads no data. */
export function subsetsDue(
  checkedAt: number | undefined,
  now: number,
  isScheduled: boolean,
): readonly string[] {
  const today = Math.floor(now / DAY_MS);
  // A check from the future was made under a wrong clock.
  const days = checkedAt === undefined || checkedAt > now ? 1 : today - Math.floor(checkedAt / DAY_MS);
  if (days > MAX_SHARES_AT_ONCE) {
    return [EVERYTHING];
  }
  const shares = Array.from({ length: days }, (_, ago) => `${((today - ago) % SHARES) + 1}/${SHARES}`);
  const subsets = isScheduled ? shares : [SAMPLE, ...shares];
  return subsets.length === 0 ? [''] : subsets;
}

/**
 * restic saves no data that its index has. So a backup relies on a lost file until the index is rebuilt.
 * @returns whether it is rebuilt
 */
export async function repairIndex(run: Run, isScheduled: boolean): Promise<boolean> {
  const { restic, signal, backups } = run;
  // An append-only server would keep the old index beside each new one. A person may have let it delete.
  if (!isSuspect(backups) || (backups.settings.isAppendOnly && isScheduled)) {
    return false;
  }
  try {
    await despiteStaleLocks(run, 'rebuilding the index', () => restic.rebuildIndex(signal));
    run.tell({ Note: "Rebuilt the repository's index. All data is read anew" });
    return true;
  } catch (error) {
    signal.throwIfAborted();
    run.tell({ Note: `The repository's index was not rebuilt: ${readableMessage(error)}` });
    return false;
  }
}

export interface ReadBack {
  /** Of this cluster, newest first. */
  readonly backups: readonly Backup[];
  /** Absent if none could be made. */
  readonly made?: Backup;
  readonly isScheduled: boolean;
  readonly isRepaired: boolean;
}

/** Stores what restic has found. @returns why the backup is not good, or nothing */
export async function readBack(run: Run, wish: ReadBack): Promise<string> {
  let check: RepositoryCheck;
  try {
    check = await checkOf(run, wish);
  } catch (error) {
    run.signal.throwIfAborted();
    return `restic could not check the repository: ${readableMessage(error)}`;
  }
  // Without a new backup, a sound repository does not end a finding.
  if (wish.made !== undefined || check.damage !== '') {
    await run.write({ kind: 'change', change: { kind: 'checked', check } });
  }
  return check.damage;
}

async function checkOf(run: Run, wish: ReadBack): Promise<RepositoryCheck> {
  const { backups, clock } = run;
  const checkedAt = clock.now();
  const subsets = isSuspect(backups)
    ? [EVERYTHING]
    : subsetsDue(backups.check?.checkedAt, checkedAt, wish.isScheduled);
  const found = await findDamage(run, subsets);
  const known = backups.check?.damagedBackups ?? [];
  const verdict = ({ text }: Damage, damagedBackups: readonly string[]) => ({
    checkedAt,
    damage: `the repository is damaged: ${text}`,
    corruptFiles: [...new Set(found.flatMap(({ file }) => file ?? []))],
    damagedBackups,
  });
  const broken = found.find(({ kind }) => kind !== 'lost');
  if (broken !== undefined) {
    return verdict(broken, known);
  }
  const [lost] = found;
  const damagedBackups = lost === undefined ? [] : await damagedAmong(run, wish.backups);
  const isLastDamaged = wish.made !== undefined && damagedBackups.includes(idOf(wish.made));
  // Perhaps only the index was lost. So nobody is told to forget a backup before that is rebuilt, and all data is saved anew.
  const isReplaced = wish.isRepaired && wish.made?.isComplete === true;
  const isNews = damagedBackups.some((id) => !known.includes(id));
  if (lost !== undefined && (isLastDamaged || (isNews && !isReplaced))) {
    return verdict(lost, known);
  }
  return { checkedAt, damage: '', corruptFiles: [], damagedBackups };
}

async function findDamage(run: Run, subsets: readonly string[]): Promise<readonly Damage[]> {
  const { restic, signal } = run;
  const work = workOf(run, 'checking the repository');
  const isBroken = (found: readonly Damage[]) => found.some(({ kind }) => kind !== 'lost');
  let found: readonly Damage[] = [];
  for (const subset of subsets) {
    const first = await restic.check(subset, signal).catch(() => undefined);
    if (first !== undefined && !isBroken(first)) {
      found = first;
    } else {
      // Another cluster may be pruning the same repository. Its lock ends with that.
      await restic.whenUnlocked(work, () => restic.keyIds(signal));
      found = await restic.check(subset, signal);
    }
    if (isBroken(found)) {
      break;
    }
  }
  return found;
}

/** @returns their ids */
export async function damagedAmong(run: Run, backups: readonly Backup[]): Promise<readonly string[]> {
  const { restic, signal } = run;
  const work = workOf(run, 'looking for damaged backups');
  const damaged: string[] = [];
  for (const backup of backups.slice(0, MAX_JUDGED_BACKUPS)) {
    const ids = [backup, ...backup.parts].map(({ snapshotId }) => snapshotId);
    if (!(await restic.whenUnlocked(work, () => restic.isWhole(ids, signal)))) {
      damaged.push(idOf(backup));
    }
  }
  return damaged;
}
