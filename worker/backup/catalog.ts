// What the tags of skein's snapshots mean, and which snapshots may be forgotten. A backup ends with a snapshot of the
// cluster's state, which names its good parts. No other snapshot is ever restored, because it may be half of something. Pure.
import { unescape as percentDecoded } from 'node:querystring';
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

export function partTags(
  series: string,
  { key, kind, nodeId, paths }: Omit<Part, 'snapshotId'>,
): readonly string[] {
  return [
    `skein-${kind}`,
    tag('series', series),
    tag('part', key),
    tag('node', nodeId),
    ...Array.from(paths.keys(), (name) => tag('name', name)),
    ...[...paths].flatMap(([name, path]) => (path === '' ? [] : tag(tag('path', name), path))),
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
        series: firstValue(snapshot, 'series'),
        number: Number(firstValue(snapshot, 'number')) || 0,
        time: Number(firstValue(snapshot, 'time')) || 0,
        isComplete: snapshot.tags.includes('complete') && keys.every((key) => parts.has(key)),
        parts: keys.flatMap((key) => parts.get(key) ?? []),
      };
    })
    .sort((a, b) => b.time - a.time);
}

export interface Retention {
  readonly series: string;
  readonly keep: number;
  /** Every other node may have lost its disk. */
  readonly readyNodes: ReadonlySet<string>;
}

export interface Expiry {
  readonly snapshotIds: readonly string[];
  /** Old backups that stay, because they have the last copy of a lost node's data. */
  readonly spared: readonly Backup[];
}

/** The snapshots of the series that its last complete backups do not need. None unless the last backup is complete. */
export function expired(snapshots: readonly Snapshot[], { series, keep, readyNodes }: Retention): Expiry {
  const own = snapshots.filter((snapshot) => firstValue(snapshot, 'series') === series);
  const backups = readBackups(own).toSorted((a, b) => b.number - a.number);
  if (backups[0]?.isComplete !== true) {
    return { snapshotIds: [], spared: [] };
  }
  const oldest = backups.filter(({ isComplete }) => isComplete)[keep - 1]?.number ?? 0;
  const spared = lastOfLostNodes(backups, readyNodes).filter(({ number }) => number < oldest);
  const kept = [...backups.filter(({ number }) => number >= oldest), ...spared].flatMap((backup) => [
    backup,
    ...backup.parts,
  ]);
  const needed = new Set(kept.map(({ snapshotId }) => snapshotId));
  return { snapshotIds: own.map(({ id }) => id).filter((id) => !needed.has(id)), spared };
}

/** After `node rm` a service begins empty elsewhere. Backups of that empty volume must not push out the data. */
function lastOfLostNodes(newestFirst: readonly Backup[], readyNodes: ReadonlySet<string>): readonly Backup[] {
  const last = new Map<string, Backup>();
  for (const backup of newestFirst.toReversed()) {
    const lost = backup.parts.filter(({ kind, nodeId }) => kind !== 'image' && !readyNodes.has(nodeId));
    for (const { nodeId, paths } of lost) {
      for (const name of paths.keys()) {
        last.set(`${nodeId} ${name}`, backup);
      }
    }
  }
  return [...new Set(last.values())];
}

function readPart(snapshot: Snapshot): readonly Part[] {
  return KINDS.filter((kind) => snapshot.tags.includes(`skein-${kind}`)).map((kind) => ({
    snapshotId: snapshot.id,
    key: firstValue(snapshot, 'part'),
    kind,
    nodeId: firstValue(snapshot, 'node'),
    paths: new Map(valuesOf(snapshot, 'name').map((name) => [name, firstValue(snapshot, tag('path', name))])),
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
