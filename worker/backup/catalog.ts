// What the tags of skein's snapshots mean. A backup ends with a snapshot of the cluster's state, which names its good
// parts. No other snapshot is ever restored, because it may be half of something. Pure.
import { unescape as percentDecoded } from 'node:querystring';
import { assert } from '../../shared/errors.ts';
import type { Labels } from '../../shared/model/meta.ts';
import { markText } from '../../shared/model/volumes/backup.ts';
import type { BackupJob } from '../../shared/protocol/backup.ts';
import type { Snapshot } from './restic.ts';

export const FILENAMES = { cluster: 'swarm.skein', dump: 'dump', image: 'image.tar' } as const;
const KINDS = ['files', 'dump', 'image'] as const;

/** Linux takes no argument above 128 kB, and a tag may have three characters for one. */
const MAX_LABELS_LENGTH = 40_000;

/** What a volume is besides its files. Other options stay out of the repository, because they may have a password. */
export interface SavedVolume {
  readonly labels: Labels;
  /** Its limit, or empty. */
  readonly size: string;
  /** The type of a file system of its own, or empty. */
  readonly fileSystem: string;
}

export interface Part {
  readonly snapshotId: string;
  /** Names it in backups. Unlike restic's id, it survives `restic copy`. */
  readonly key: string;
  readonly kind: BackupJob['kind'];
  readonly nodeId: string;
  /** By name: where the files were. Empty for dumps and images. */
  readonly paths: ReadonlyMap<string, string>;
  /** By name: its generation, as `markText` writes it. Data without a mark has no entry. */
  readonly marks: ReadonlyMap<string, string>;
  /** By name: the counter of its mark. Nodes before 1.3.0 save none. */
  readonly counts?: ReadonlyMap<string, number>;
  /** By name: the paths below it that a label has left out. */
  readonly without: ReadonlyMap<string, readonly string[]>;
  /** By name. Folders have no entry, and neither have the volumes that 1.1.0 saved. */
  readonly volumes?: ReadonlyMap<string, SavedVolume>;
}

export interface Backup {
  readonly snapshotId: string;
  readonly clusterId: string;
  readonly series: string;
  /** When the series began, epoch ms. Absent for one that began before 1.3.0. */
  readonly seriesAt?: number;
  /** Counts up within the series, also if a clock goes back. */
  readonly number: number;
  /** By series: the number of its last backup before this series began. Releases before 1.3.0 save none. */
  readonly follows?: ReadonlyMap<string, number>;
  /** When it began, epoch ms. The clock may have been wrong, so only the order of `readBackups` says which one is newer. */
  readonly time: number;
  readonly isComplete: boolean;
  /** The earlier generations whose data it has in full, as `generationOf` writes them. */
  readonly continues?: readonly string[];
  readonly parts: readonly Part[];
}

export function generationOf(name: string, mark: string): string {
  return `${mark} ${name}`;
}

export function draftTags(series: string): readonly string[] {
  return ['skein-draft', tag('series', series)];
}

/** What a part takes from its job. */
export function partOf({
  kind,
  nodeId,
  data,
  counts,
}: Pick<BackupJob, 'kind' | 'nodeId' | 'data'> & Pick<Part, 'counts'>) {
  return {
    kind,
    nodeId,
    ...(counts && { counts }),
    marks: new Map(
      data.filter(({ expected }) => expected).map(({ name, expected }) => [name, markText(expected?.mark)]),
    ),
    without: new Map(data.map(({ name, without }) => [name, without])),
  };
}

export function partTags(
  series: string,
  {
    key,
    kind,
    nodeId,
    paths,
    marks,
    counts = new Map(),
    without,
    volumes = new Map(),
  }: Omit<Part, 'snapshotId'>,
): readonly string[] {
  return [
    `skein-${kind}`,
    tag('series', series),
    tag('part', key),
    tag('node', nodeId),
    ...Array.from(paths.keys(), (name) => tag('name', name)),
    ...[...paths].flatMap(([name, path]) => (path === '' ? [] : tag(tag('path', name), path))),
    ...Array.from(marks, ([name, mark]) => tag(tag('mark', name), mark)),
    ...Array.from(counts, ([name, count]) => tag(tag('count', name), String(count))),
    ...[...without].flatMap(([name, all]) => all.map((path) => tag(tag('without', name), path))),
    ...[...volumes].flatMap(([name, volume]) => volumeTags(name, volume)),
  ];
}

function volumeTags(name: string, { labels, size, fileSystem }: SavedVolume): readonly string[] {
  const text = new URLSearchParams(labels).toString();
  const facts = new URLSearchParams({ size, fileSystem }).toString();
  return text.length > MAX_LABELS_LENGTH
    ? []
    : [tag(tag('labels', name), text), tag(tag('volume', name), facts)];
}

function readVolumes(snapshot: Snapshot): ReadonlyMap<string, SavedVolume> {
  const volumes = new Map<string, SavedVolume>();
  for (const name of valuesOf(snapshot, 'name')) {
    const facts = new URLSearchParams(firstValue(snapshot, tag('volume', name)));
    if (facts.has('size')) {
      volumes.set(name, {
        labels: Object.fromEntries(new URLSearchParams(firstValue(snapshot, tag('labels', name)))),
        size: facts.get('size') ?? '',
        fileSystem: facts.get('fileSystem') ?? '',
      });
    }
  }
  return volumes;
}

export function backupTags(
  backup: Omit<Backup, 'snapshotId' | 'parts'>,
  keys: readonly string[],
): readonly string[] {
  return [
    'skein-cluster',
    backup.isComplete ? 'complete' : 'incomplete',
    tag('cluster', backup.clusterId),
    tag('series', backup.series),
    tag('number', String(backup.number)),
    tag('time', String(backup.time)),
    ...(backup.seriesAt === undefined ? [] : [tag('since', String(backup.seriesAt))]),
    ...Array.from(backup.follows ?? [], ([series, number]) => tag('follows', `${number}.${series}`)),
    ...keys.map((key) => tag('holds', key)),
    ...(backup.continues ?? []).map((generation) => tag('continues', generation)),
  ];
}

/** Newest first. */
export function readBackups(snapshots: readonly Snapshot[]): readonly Backup[] {
  const parts = new Map(snapshots.flatMap(readPart).map((part) => [part.key, part]));
  const backups = snapshots
    .filter(({ tags }) => tags.includes('skein-cluster'))
    .map((snapshot): Backup => {
      const keys = valuesOf(snapshot, 'holds');
      const seriesAt = Number(firstValue(snapshot, 'since')) || 0;
      const continues = valuesOf(snapshot, 'continues');
      const follows = readFollows(snapshot);
      return {
        snapshotId: snapshot.id,
        clusterId: firstValue(snapshot, 'cluster'),
        series: seriesOf(snapshot),
        number: Number(firstValue(snapshot, 'number')) || 0,
        time: Number(firstValue(snapshot, 'time')) || 0,
        isComplete: snapshot.tags.includes('complete') && keys.every((key) => parts.has(key)),
        parts: keys.flatMap((key) => parts.get(key) ?? []),
        ...(seriesAt > 0 && { seriesAt }),
        ...(follows.size > 0 && { follows }),
        ...(continues.length > 0 && { continues }),
      };
    });
  return newestFirst(backups);
}

function readFollows(snapshot: Snapshot): ReadonlyMap<string, number> {
  const follows = new Map<string, number>();
  for (const value of valuesOf(snapshot, 'follows')) {
    follows.set(value.slice(value.indexOf('.') + 1), Number.parseInt(value, 10) || 0);
  }
  return follows;
}

/**
 * A wrong clock may have dated any backup. So numbers order a series, and a series comes after the backups that it follows.
 * Dates decide only the rest, such as two series that ran side by side.
 */
function newestFirst(backups: readonly Backup[]): readonly Backup[] {
  const left = new Map<string, Backup[]>(backups.map(({ series }) => [series, []]));
  for (const backup of backups.toSorted((a, b) => b.number - a.number || b.time - a.time).reverse()) {
    left.get(backup.series)?.push(backup);
  }
  const ordered: Backup[] = [];
  while (ordered.length < backups.length) {
    const lasts = [...left.values()].flatMap((ofSeries) => ofSeries.slice(-1));
    lasts.sort((a, b) => b.time - a.time || b.number - a.number);
    const isFollowed = ({ series, number }: Backup) =>
      lasts.some(({ follows }) => number <= (follows?.get(series) ?? -1));
    // Only false tags form a circle.
    const newest = lasts.find((backup) => !isFollowed(backup)) ?? lasts[0];
    assert(newest !== undefined, 'a backup is left');
    left.get(newest.series)?.pop();
    ordered.push(newest);
  }
  return ordered;
}

/** The store names a backup by its time. This gives that backup and the ones before it. If it is gone, the dates decide. */
export function upTo(newestFirst: readonly Backup[], time: number): readonly Backup[] {
  const index = newestFirst.findIndex((backup) => backup.time === time);
  return index < 0 ? newestFirst.filter((backup) => backup.time <= time) : newestFirst.slice(index);
}

export function seriesOf(snapshot: Snapshot): string {
  return firstValue(snapshot, 'series');
}

function readPart(snapshot: Snapshot): readonly Part[] {
  const volumes = readVolumes(snapshot);
  const byName = <T>(read: (name: string) => T) =>
    valuesOf(snapshot, 'name').map((name) => [name, read(name)] as const);
  const counts = new Map(
    byName((name) => Number(firstValue(snapshot, tag('count', name)))).filter(([, count]) => count > 0),
  );
  return KINDS.filter((kind) => snapshot.tags.includes(`skein-${kind}`)).map((kind) => ({
    snapshotId: snapshot.id,
    key: firstValue(snapshot, 'part'),
    kind,
    nodeId: firstValue(snapshot, 'node'),
    paths: new Map(byName((name) => firstValue(snapshot, tag('path', name)))),
    marks: new Map(
      byName((name) => firstValue(snapshot, tag('mark', name))).filter(([, mark]) => mark !== ''),
    ),
    without: new Map(
      byName((name) => valuesOf(snapshot, tag('without', name))).filter(([, all]) => all.length > 0),
    ),
    ...(counts.size > 0 && { counts }),
    ...(volumes.size > 0 && { volumes }),
  }));
}

/** restic splits tags at commas, and trims them. */
function tag(key: string, value: string): string {
  return `${key}=${value.replace(/[%,=\s\p{Cc}]/gu, encodeURIComponent)}`;
}

function valuesOf({ tags }: Snapshot, key: string): readonly string[] {
  return tags
    .filter((one) => one.startsWith(`${key}=`))
    .map((one) => percentDecoded(one.slice(key.length + 1)));
}

function firstValue(snapshot: Snapshot, key: string): string {
  return valuesOf(snapshot, key)[0] ?? '';
}
