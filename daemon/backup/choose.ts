// Chooses the backup and the snapshots that a restore reads. Pure.
import type { MadeBackup } from '../../shared/model/volumes/backup_work.ts';
import type { RestoredData } from '../../shared/protocol/backup.ts';
import type { Backup, Part } from '../../worker/backup/catalog.ts';
import { backupFailed } from '../../worker/backup/errors.ts';
import { lastOfGenerations } from '../../worker/backup/retention.ts';
import { elderRivalOf, historyOf, type OwnSeries, withoutPassedOver } from './series.ts';

export interface Moment {
  /** The beginning of a backup's id, or empty. */
  readonly backup: string;
  /** Epoch ms. Undefined: now. */
  readonly at?: number | undefined;
}

export function idOf({ snapshotId }: Backup): string {
  return snapshotId.slice(0, 8);
}

export function madeOf(backup: Backup): MadeBackup {
  const data = backup.parts.filter(({ kind }) => kind !== 'image');
  return {
    id: idOf(backup),
    clusterId: backup.clusterId,
    time: backup.time,
    isComplete: backup.isComplete,
    data: data.flatMap(({ paths }) => [...paths.keys()]).sort(),
    images: backup.parts.length - data.length,
  };
}

/** For a command that is advised in place of one with this moment. Empty if the user chose none. */
export function momentFlag(moment: Moment, chosen: Backup): string {
  return isChosen(moment) ? `--backup ${idOf(chosen)} ` : '';
}

export function timeOf({ time }: Pick<Backup, 'time'>): string {
  return new Date(time).toISOString().replace(/\.\d+/, '');
}

/** @param id its beginning */
export function namedBackup(all: readonly Backup[], id: string): Backup {
  const [named, twin] = all.filter(({ snapshotId }) => snapshotId.startsWith(id));
  if (named === undefined || twin !== undefined) {
    throw backupFailed(`not exactly one backup has the id ${id}: see \`skein backup ls\``);
  }
  return named;
}

export function isChosen({ backup, at }: Moment): boolean {
  return backup !== '' || at !== undefined;
}

/**
 * The backups of one history up to the moment, newest first.
 * @param clusterId empty: the only cluster of the repository
 * @param own absent for a host that is in no cluster
 */
export function backupsUpTo(
  all: readonly Backup[],
  moment: Moment,
  clusterId: string,
  own?: OwnSeries,
): readonly [Backup, ...Backup[]] {
  const { backup, at } = moment;
  if (backup !== '') {
    return historyOf(all, namedBackup(all, backup));
  }
  const known = isChosen(moment) ? all : withoutPassedOver(all, own);
  // People copy times that have whole seconds.
  const isEarly = ({ time }: Backup) => time - (time % 1_000) <= (at ?? Infinity);
  const early = known.filter((one) => (clusterId === '' || one.clusterId === clusterId) && isEarly(one));
  const last = early.find(({ series }) => series === own?.series) ?? early[0];
  if (last === undefined) {
    const hasOthers = clusterId !== '' && all.some((one) => one.clusterId !== clusterId);
    const oldest = known.findLast((one) => clusterId === '' || one.clusterId === clusterId);
    const ofOldest = oldest === undefined ? '' : `. The oldest is ${sourceText(oldest)}`;
    const hint = hasOthers
      ? ': name one of another cluster with --backup, as `skein backup ls` lists them'
      : '';
    throw backupFailed(
      `the repository has no backup${clusterId && ' of this cluster'}${at === undefined ? '' : ' from that time or before'}${hint}${ofOldest}`,
    );
  }
  const other = early.find((one) => one.clusterId !== last.clusterId);
  if (other !== undefined) {
    const newest = [last, other].map(sourceText).join(' or ');
    throw backupFailed(
      `the repository has backups of several clusters: choose one with --backup, such as ${newest}`,
    );
  }
  const elder = last.series === own?.series ? undefined : elderRivalOf(known, last);
  if (elder !== undefined) {
    throw backupFailed(
      `two copies of this cluster have made backups side by side, as after a drill: choose one with --backup. The newest is ${sourceText(last)}. The cluster from before that copy has made ${sourceText(elder)}`,
    );
  }
  return historyOf(known, last);
}

export function passedOverText(rival: Backup): string {
  return `Backup ${sourceText(rival)} is of another copy of this cluster, such as a drill. To get that, name it with --backup`;
}

export interface Chosen {
  readonly backup: Backup;
  readonly part: Part;
  /** The last backup of the generation before. */
  readonly earlier: Backup | undefined;
  /** The last backup of the name, if it was passed over because it has other data. */
  readonly newer: Backup | undefined;
}

/** What a restore of files or of a dump reads. */
export function choosePart(
  backups: readonly Backup[],
  moment: Moment,
  data: RestoredData,
): Chosen | undefined {
  const chosen = (isChosen(moment) ? lastPart : ownPart)(backups, data);
  if (chosen === undefined) {
    return undefined;
  }
  const index = backups.indexOf(chosen.backup);
  return {
    ...chosen,
    earlier: earlierBackup(backups.slice(index), moment, data),
    newer: backups.slice(0, index).find((backup) => partsOf(backup, data).length > 0),
  };
}

/**
 * For a restore that names no backup and no time. A home may have gone back to earlier files, and then newer backups have
 * other data. They count only if none has this data.
 */
export function ownPart(
  backups: readonly Backup[],
  data: Pick<RestoredData, 'name' | 'from' | 'otherHomes' | 'marks' | 'advisedAt'>,
): ReturnType<typeof lastPart> {
  const isOwn = ({ marks }: Part) => data.marks?.includes(marks.get(data.name) ?? '');
  const own = backups.filter(({ time, parts }) => time === data.advisedAt || parts.some(isOwn));
  return lastPart(own, data) ?? lastPart(backups, data);
}

/** The newest good snapshot of the data. Data of the same name with another home is other data. */
export function lastPart(
  backups: readonly Backup[],
  { name, from, otherHomes }: Pick<RestoredData, 'name' | 'from' | 'otherHomes'>,
): { readonly backup: Backup; readonly part: Part } | undefined {
  for (const backup of backups) {
    const parts = partsOf(backup, { name, otherHomes });
    const part = parts.length > 1 ? parts.find(({ nodeId }) => nodeId === from) : parts[0];
    if (parts.length > 0) {
      if (part === undefined) {
        throw backupFailed(
          `backup ${idOf(backup)} has ${name} from several nodes: choose its snapshot with restic itself`,
        );
      }
      return { backup, part };
    }
  }
  return undefined;
}

function partsOf(
  { parts }: Backup,
  { name, otherHomes }: Pick<RestoredData, 'name' | 'otherHomes'>,
): readonly Part[] {
  return parts.filter(
    ({ kind, paths, nodeId }) => kind !== 'image' && paths.has(name) && !otherHomes.includes(nodeId),
  );
}

/**
 * The last backup of the generation before the newest one. The newest may have begun empty.
 * @returns undefined also if the user has chosen a backup
 */
export function earlierBackup(
  backups: readonly Backup[],
  { backup, at }: Moment,
  { name, otherHomes }: Pick<RestoredData, 'name' | 'otherHomes'>,
): Backup | undefined {
  const [newest, ...others] = lastOfGenerations(backups).filter(
    (last) => last.name === name && !otherHomes.includes(last.part.nodeId),
  );
  return backup === '' && at === undefined
    ? others.find((last) => last.backup !== newest?.backup)?.backup
    : undefined;
}

export function sourceText(backup: Backup): string {
  return `${idOf(backup)} of ${timeOf(backup)}`;
}
