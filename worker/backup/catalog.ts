// What the tags of skein's snapshots mean. A backup ends with a snapshot of the cluster's state, which names its good
// parts. No other snapshot is ever restored, because it may be half of something. Pure.
import { unescape as percentDecoded } from 'node:querystring';
import { markText } from '../../shared/model/volumes/backup.ts';
import type { BackupJob } from '../../shared/protocol/backup.ts';
import type { Snapshot } from './restic.ts';

export const FILENAMES = { cluster: 'swarm.skein', dump: 'dump', image: 'image.tar' } as const;
const KINDS = ['files', 'dump', 'image'] as const;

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
  /** By name: the paths below it that a label has left out. */
  readonly without: ReadonlyMap<string, readonly string[]>;
}

export interface Backup {
  readonly snapshotId: string;
  readonly clusterId: string;
  readonly series: string;
  /** Counts up within the series, also if a clock goes back. */
  readonly number: number;
  /** When it began, epoch ms. */
  readonly time: number;
  readonly isComplete: boolean;
  readonly parts: readonly Part[];
}

export function draftTags(series: string): readonly string[] {
  return ['skein-draft', tag('series', series)];
}

/** What a part takes from its job. */
export function partOf({ kind, nodeId, data }: Pick<BackupJob, 'kind' | 'nodeId' | 'data'>) {
  return {
    kind,
    nodeId,
    marks: new Map(
      data.filter(({ expected }) => expected).map(({ name, expected }) => [name, markText(expected?.mark)]),
    ),
    without: new Map(data.map(({ name, without }) => [name, without])),
  };
}

export function partTags(
  series: string,
  { key, kind, nodeId, paths, marks, without }: Omit<Part, 'snapshotId'>,
): readonly string[] {
  return [
    `skein-${kind}`,
    tag('series', series),
    tag('part', key),
    tag('node', nodeId),
    ...Array.from(paths.keys(), (name) => tag('name', name)),
    ...[...paths].flatMap(([name, path]) => (path === '' ? [] : tag(tag('path', name), path))),
    ...Array.from(marks, ([name, mark]) => tag(tag('mark', name), mark)),
    ...[...without].flatMap(([name, all]) => all.map((path) => tag(tag('without', name), path))),
  ];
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
    ...keys.map((key) => tag('holds', key)),
  ];
}

/** Newest first. */
export function readBackups(snapshots: readonly Snapshot[]): readonly Backup[] {
  const parts = new Map(snapshots.flatMap(readPart).map((part) => [part.key, part]));
  return snapshots
    .filter(({ tags }) => tags.includes('skein-cluster'))
    .map((snapshot): Backup => {
      const keys = valuesOf(snapshot, 'holds');
      return {
        snapshotId: snapshot.id,
        clusterId: firstValue(snapshot, 'cluster'),
        series: seriesOf(snapshot),
        number: Number(firstValue(snapshot, 'number')) || 0,
        time: Number(firstValue(snapshot, 'time')) || 0,
        isComplete: snapshot.tags.includes('complete') && keys.every((key) => parts.has(key)),
        parts: keys.flatMap((key) => parts.get(key) ?? []),
      };
    })
    .sort((a, b) => b.time - a.time);
}

export function seriesOf(snapshot: Snapshot): string {
  return firstValue(snapshot, 'series');
}

function readPart(snapshot: Snapshot): readonly Part[] {
  const byName = <T>(read: (name: string) => T) =>
    valuesOf(snapshot, 'name').map((name) => [name, read(name)] as const);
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
