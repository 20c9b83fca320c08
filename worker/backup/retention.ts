// Chooses the snapshots that may be forgotten. Pure.
import type { BackupSettings, Periods } from '../../shared/model/volumes/backup.ts';
import { type Backup, type Part, readBackups, seriesOf } from './catalog.ts';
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

/** The last backup of one generation of a volume or folder. */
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
  const kept = new Set([
    ...backups.filter(({ number }) => number >= oldest),
    ...(periods === undefined ? [] : lastOfPeriods(complete, periods)),
  ]);
  const needed = snapshotsOf([...kept, ...lastOfGenerations(backups).map(({ backup }) => backup)]);
  return own.map(({ id }) => id).filter((id) => !needed.has(id));
}

/** Data without a mark, such as that of release 1.1.0, counts as one generation on each node. */
export function lastOfGenerations(newestFirst: readonly Backup[]): readonly LastSaved[] {
  const last = new Map<string, LastSaved>();
  for (const backup of newestFirst) {
    for (const part of backup.parts.filter(({ kind }) => kind !== 'image')) {
      for (const name of part.paths.keys()) {
        const generation = JSON.stringify([name, part.marks.get(name) ?? part.nodeId]);
        if (!last.has(generation)) {
          last.set(generation, { name, backup, part });
        }
      }
    }
  }
  return [...last.values()];
}

/** Of the generations that the last complete backup of their cluster no longer has. */
export function lastOfEarlierGenerations(newestFirst: readonly Backup[]): readonly LastSaved[] {
  return lastOfGenerations(newestFirst).filter(({ backup }) =>
    newestFirst.some(
      ({ clusterId, isComplete, time }) => isComplete && clusterId === backup.clusterId && time > backup.time,
    ),
  );
}

/** The snapshots that go when a person forgets these backups. Other backups may hold the same image. */
export function heldOnlyBy(all: readonly Backup[], forgotten: readonly Backup[]): readonly string[] {
  const needed = snapshotsOf(all.filter((backup) => !forgotten.includes(backup)));
  return [...snapshotsOf(forgotten)].filter((id) => !needed.has(id));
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
