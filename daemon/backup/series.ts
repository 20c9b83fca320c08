// Tells apart the histories of one cluster. A restored cluster has the id of the former one, and a series of its own. After
// a drill both may make backups, so the newest one need not be the right one. Pure.
import type { OtherSeries } from '../../shared/api/backups.ts';
import type { ClusterBackups } from '../../shared/model/volumes/backup.ts';
import { type Backup, upTo } from '../../worker/backup/catalog.ts';

/** What a running cluster knows of its place in the repository. */
export type OwnSeries = Pick<ClusterBackups, 'series' | 'restoredFrom'>;

/**
 * By series: the number of its last backup before this series began. The first backup of a series decides that by the
 * dates, while a date ahead of now still shows as wrong. Later backups repeat its answer.
 */
export function followedBy(
  newestFirst: readonly Backup[],
  clusterId: string,
  { series, seriesAt = Infinity }: Pick<ClusterBackups, 'series' | 'seriesAt'>,
  now: number,
): ReadonlyMap<string, number> {
  const own = newestFirst.filter((one) => one.series === series);
  if (own.length > 0) {
    return own.find(({ follows }) => follows !== undefined)?.follows ?? new Map();
  }
  const follows = new Map<string, number>();
  const wentOn = new Set<string>();
  for (const one of newestFirst.filter((backup) => backup.clusterId === clusterId).reverse()) {
    const isDatedBefore = one.time <= seriesAt;
    const isDatedAhead = one.time > now;
    if (isDatedBefore || (isDatedAhead && !wentOn.has(one.series))) {
      follows.set(one.series, one.number);
      wentOn.delete(one.series);
    } else {
      wentOn.add(one.series);
    }
  }
  return follows;
}

/** The backups that other series of the cluster have made since this one began, and those of series that began later. */
export function rivalsOf(
  newestFirst: readonly Backup[],
  {
    clusterId,
    series,
    seriesAt,
    follows,
    time,
  }: Pick<Backup, 'clusterId' | 'series' | 'seriesAt' | 'follows' | 'time'>,
): readonly Backup[] {
  const beganAt = seriesAt ?? newestFirst.findLast((one) => one.series === series)?.time ?? time;
  const isRival = (one: Backup) => {
    const lastBefore = follows?.get(one.series);
    if (lastBefore !== undefined) {
      return one.number > lastBefore;
    }
    return one.time > beganAt || (one.seriesAt ?? 0) > (seriesAt ?? 0);
  };
  return newestFirst.filter((one) => one.clusterId === clusterId && one.series !== series && isRival(one));
}

/** The same for a running cluster, which may have made no backup yet. */
export function rivalsOfCluster(
  newestFirst: readonly Backup[],
  clusterId: string,
  own: Pick<ClusterBackups, 'series' | 'seriesAt'>,
  now: number,
): readonly Backup[] {
  const follows = followedBy(newestFirst, clusterId, own, now);
  return rivalsOf(newestFirst, { ...own, clusterId, follows, time: Infinity });
}

/** The backups of a running cluster that it has not made in its present series. All of a rival series are the rival's. */
export function otherSeriesOf(
  newestFirst: readonly Backup[],
  clusterId: string,
  own: Pick<ClusterBackups, 'series' | 'seriesAt'>,
  now: number,
): ReadonlyMap<Backup, OtherSeries> {
  const rivals = rivalsOfCluster(newestFirst, clusterId, own, now);
  const rivalSeries = new Set(rivals.map(({ series }) => series));
  const kindOf = ({ series, seriesAt = 0 }: Backup): OtherSeries => {
    if (!rivalSeries.has(series)) {
      return 'former';
    }
    return seriesAt < (own.seriesAt ?? 0) ? 'original' : 'copy';
  };
  const others = newestFirst.filter((one) => one.clusterId === clusterId && one.series !== own.series);
  return new Map(others.map((backup) => [backup, kindOf(backup)]));
}

/** The data of a rival is neither earlier nor later than that of this cluster. */
export function withoutRivals(
  all: readonly Backup[],
  others: ReadonlyMap<Backup, OtherSeries>,
): readonly Backup[] {
  return all.filter((backup) => (others.get(backup) ?? 'former') === 'former');
}

/** The last backup of a cluster that went on after this one was restored from it. This one may then be a drill. */
export function elderRivalOf(newestFirst: readonly Backup[], backup: Backup): Backup | undefined {
  return rivalsOf(newestFirst, backup).find(({ seriesAt = 0 }) => seriesAt <= (backup.seriesAt ?? 0));
}

/** The backup, and the earlier ones that lead to it. */
export function historyOf(newestFirst: readonly Backup[], last: Backup): readonly [Backup, ...Backup[]] {
  const rivals = new Set(rivalsOf(newestFirst, last));
  const earlier = newestFirst.slice(newestFirst.indexOf(last) + 1);
  return [last, ...earlier.filter((one) => one.clusterId === last.clusterId && !rivals.has(one))];
}

/** A person who has restored the cluster from an earlier backup has passed over the later ones. */
export function withoutPassedOver(all: readonly Backup[], own: OwnSeries | undefined): readonly Backup[] {
  const reached = new Set(upTo(all, own?.restoredFrom?.time ?? Infinity));
  return all.filter((backup) => backup.series === own?.series || reached.has(backup));
}

/** The backups that count for a running cluster, newest first. */
export function ownHistory(
  all: readonly Backup[],
  clusterId: string,
  own: OwnSeries | undefined,
): readonly Backup[] {
  const backups = withoutPassedOver(all, own).filter((one) => one.clusterId === clusterId);
  const last = backups.find(({ series }) => series === own?.series) ?? backups[0];
  return last === undefined ? [] : historyOf(backups, last);
}
