// Tells apart the histories of one cluster. A restored cluster has the id of the former one, and a series of its own. After
// a drill both may make backups, so the newest one need not be the right one. Pure.
import type { OtherSeries } from '../../shared/api/backups.ts';
import type { ClusterBackups } from '../../shared/model/volumes/backup.ts';
import type { Backup } from '../../worker/backup/catalog.ts';

/** What a running cluster knows of its place in the repository. */
export type OwnSeries = Pick<ClusterBackups, 'series' | 'restoredFrom'>;

/** The backups that other series of the cluster have made since this one began, and those of series that began later. */
export function rivalsOf(
  newestFirst: readonly Backup[],
  { clusterId, series, seriesAt, time }: Pick<Backup, 'clusterId' | 'series' | 'seriesAt' | 'time'>,
): readonly Backup[] {
  const beganAt = seriesAt ?? newestFirst.findLast((one) => one.series === series)?.time ?? time;
  return newestFirst
    .filter((one) => one.clusterId === clusterId && one.series !== series)
    .filter((one) => one.time > beganAt || (one.seriesAt ?? 0) > (seriesAt ?? 0));
}

/** The backups of a running cluster that it has not made in its present series. All of a rival series are the rival's. */
export function otherSeriesOf(
  newestFirst: readonly Backup[],
  clusterId: string,
  own: Pick<ClusterBackups, 'series' | 'seriesAt'>,
): ReadonlyMap<Backup, OtherSeries> {
  const rivals = rivalsOf(newestFirst, { ...own, clusterId, time: Infinity });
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
  const chosenAt = own?.restoredFrom?.time ?? Infinity;
  return all.filter(({ series, time }) => series === own?.series || time <= chosenAt);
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
