// Chooses the snapshots that may be forgotten. Pure.
import type { BackupSettings, Periods } from '../../shared/model/volumes/backup.ts';
import type { Ancestor } from '../../shared/protocol/backup.ts';
import { type Backup, generationOf, type Part, readBackups, seriesOf } from './catalog.ts';
import type { Snapshot } from './restic.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** The epoch began on a Thursday, and a week begins on Monday. */
const SINCE_MONDAY_MS = 3 * DAY_MS;

/** Numbers the periods, in UTC. */
const PERIOD_OF: Readonly<Record<keyof Periods, (time: number) => number>> = {
  hourly: (time) => Math.floor(time / HOUR_MS),
  daily: (time) => Math.floor(time / DAY_MS),
  weekly: (time) => Math.floor((time + SINCE_MONDAY_MS) / (7 * DAY_MS)),
  monthly: (time) => new Date(time).getUTCFullYear() * 12 + new Date(time).getUTCMonth(),
};

export interface Retention extends Pick<BackupSettings, 'keep' | 'periods'> {
  readonly series: string;
}

/** A backup of one generation of a volume or folder. */
export interface LastSaved {
  readonly name: string;
  readonly backup: Backup;
  readonly part: Part;
}

/** The snapshots of the series that no kept backup needs. None unless the last backup is complete. */
export function expired(
  snapshots: readonly Snapshot[],
  { series, keep, periods }: Retention,
): readonly string[] {
  const own = snapshots.filter((snapshot) => seriesOf(snapshot) === series);
  const backups = readBackups(own).toSorted((a, b) => b.number - a.number);
  if (backups[0]?.isComplete !== true) {
    return [];
  }
  const complete = backups.filter(({ isComplete }) => isComplete);
  const oldest = complete[keep - 1]?.number ?? 0;
  // Either these or the newest one have the date of a wrong clock. So the periods are also counted without them.
  const isDatedAhead = ({ time }: Backup) => time > (complete[0]?.time ?? 0);
  const counted = [complete, complete.filter((backup) => !isDatedAhead(backup))];
  const kept = new Set([
    ...backups.filter(({ number }) => number >= oldest),
    ...(periods === undefined ? [] : counted.flatMap((some) => lastOfPeriods(some, periods))),
  ]);
  const spared = [...lastOfEnded(backups), ...aheadOfHomes(backups)];
  const needed = snapshotsOf([...kept, ...spared.map(({ backup }) => backup)]);
  return own.map(({ id }) => id).filter((id) => !needed.has(id));
}

export function lastOfGenerations(newestFirst: readonly Backup[]): readonly LastSaved[] {
  return byGeneration(newestFirst).flatMap((saved) => saved.slice(0, 1));
}

/** A move or a failover begins a generation that has all rows of the one before. So that one needs no backup of its own. */
function lastOfEnded(newestFirst: readonly Backup[]): readonly LastSaved[] {
  return lastOfGenerations(newestFirst).filter(({ name, backup, part }) => {
    const generation = generationOf(name, part.marks.get(name) ?? '');
    const later = newestFirst.slice(0, newestFirst.indexOf(backup));
    return !later.some(({ continues }) => continues?.includes(generation));
  });
}

/** Of the ancestors of the data in a new backup, those whose last backup has nothing that the data lacks. */
export function continuedBy(
  ancestors: readonly Ancestor[],
  newestFirst: readonly Backup[],
): readonly string[] {
  const last = lastOfGenerations(newestFirst);
  const isContinued = ({ name, mark, count }: Ancestor) => {
    const saved = last.find((one) => one.name === name && one.part.marks.get(name) === mark);
    if (saved === undefined) {
      return false;
    }
    const later = newestFirst
      .slice(0, newestFirst.indexOf(saved.backup))
      .find(({ parts }) => parts.some(({ marks }) => marks.has(name)));
    // The first backup after the move has decided, because the store forgets the counter with the copy that was left.
    if (later !== undefined && countIn(saved) > 0) {
      return later.continues?.includes(generationOf(name, mark)) === true;
    }
    // The host went back to a snapshot before the move, so the backup has rows that the move did not carry.
    const isAhead = count > 0 && countIn(saved) > count;
    return !isAhead;
  };
  return ancestors.filter(isContinued).map(({ name, mark }) => generationOf(name, mark));
}

/**
 * A host went back to a snapshot before the store had its last counter, so its task goes on with older files. The backups
 * from before have a higher counter than a later one, and rows that the home lacks. They stay until a person forgets them.
 * So does the later backup with the lowest counter, because only that one shows the fall once the home has counted on.
 */
function aheadOfHomes(newestFirst: readonly Backup[]): readonly LastSaved[] {
  const spared = new Set<LastSaved>();
  for (const generation of byGeneration(newestFirst)) {
    let lowest: LastSaved | undefined;
    for (const saved of generation.filter((one) => countIn(one) > 0)) {
      if (lowest !== undefined && countIn(saved) > countIn(lowest)) {
        spared.add(saved).add(lowest);
      } else {
        lowest = saved;
      }
    }
  }
  return [...spared];
}

function countIn({ name, part }: LastSaved): number {
  return part.counts?.get(name) ?? 0;
}

/** Each list is newest first. Data without a mark, such as that of release 1.1.0, counts as one generation on each node. */
function byGeneration(newestFirst: readonly Backup[]): readonly (readonly LastSaved[])[] {
  const generations = new Map<string, LastSaved[]>();
  for (const backup of newestFirst) {
    for (const part of backup.parts.filter(({ kind }) => kind !== 'image')) {
      for (const name of part.paths.keys()) {
        const generation = JSON.stringify([name, part.marks.get(name) ?? part.nodeId]);
        generations.getOrInsert(generation, []).push({ name, backup, part });
      }
    }
  }
  return [...generations.values()];
}

/** Of the generations that the last complete backup of their cluster no longer has. */
export function lastOfEarlierGenerations(newestFirst: readonly Backup[]): readonly LastSaved[] {
  return lastOfEnded(newestFirst).filter(({ backup }) =>
    newestFirst
      .slice(0, newestFirst.indexOf(backup))
      .some(({ clusterId, isComplete }) => isComplete && clusterId === backup.clusterId),
  );
}

/** The snapshots that go when a person forgets these backups. Other backups may hold the same image. */
export function heldOnlyBy(all: readonly Backup[], forgotten: readonly Backup[]): readonly string[] {
  const needed = snapshotsOf(all.filter((backup) => !forgotten.includes(backup)));
  return [...snapshotsOf(forgotten)].filter((id) => !needed.has(id));
}

/** The first passes, and the parts of backups that were cut off. A snapshot without a series is not skein's. */
export function unheld(snapshots: readonly Snapshot[]): readonly Snapshot[] {
  const held = snapshotsOf(readBackups(snapshots));
  return snapshots.filter((one) => seriesOf(one) !== '' && !held.has(one.id));
}

/** As in restic, only periods that have a backup count. So a long outage removes nothing. */
function lastOfPeriods(newestFirst: readonly Backup[], periods: Periods): readonly Backup[] {
  return (Object.keys(PERIOD_OF) as (keyof Periods)[]).flatMap((unit) => {
    const last = new Map<number, Backup>();
    for (const backup of newestFirst) {
      const period = PERIOD_OF[unit](backup.time);
      if (last.size < periods[unit] && !last.has(period)) {
        last.set(period, backup);
      }
    }
    return [...last.values()];
  });
}

function snapshotsOf(backups: readonly Backup[]): ReadonlySet<string> {
  return new Set(backups.flatMap((backup) => [backup, ...backup.parts]).map(({ snapshotId }) => snapshotId));
}
