// Makes sure that the target is the repository that the cluster knows, and reads what the store should know of it.
import { realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { errorMessage } from '../../shared/errors.ts';
import { shortId } from '../../shared/formats/units.ts';
import type { ClusterBackups } from '../../shared/model/volumes/backup.ts';
import type { RepositoryContents } from '../../shared/protocol/backup.ts';
import { readBackups } from '../../worker/backup/catalog.ts';
import { backupFailed, hasCode } from '../../worker/backup/errors.ts';
import type { Restic, Snapshot } from '../../worker/backup/restic.ts';
import { lastOfGenerations } from '../../worker/backup/retention.ts';
import { placeOf } from '../../worker/backup/target.ts';
import { idOf } from './choose.ts';
import { type OwnSeries, ownHistory } from './series.ts';

const IF_MISSING = 'Bring the repository back, or begin anew there with `skein backup set --new-repository`';
const IF_OTHER =
  'Bring that repository back, or go on with the one that is there: `skein backup set --new-repository` takes it as it is';

/** Whatever their spelling, and also through a link to a folder. */
export async function isSamePlace(one: string, other: string): Promise<boolean> {
  const place = async (repository: string) =>
    placeOf(repository.startsWith('/') ? await withoutLinks(repository) : repository);
  return (await place(one)) === (await place(other));
}

/** The end of the path is missing while its disk is away. */
function withoutLinks(path: string): Promise<string> {
  return realpath(path).catch(async () =>
    path === dirname(path) ? path : join(await withoutLinks(dirname(path)), basename(path)),
  );
}

/** @returns its id. @throws SkeinError `backup-failed` if it is missing, or another one is in its place */
export async function openKnown(
  restic: Restic,
  { repositoryId, settings }: ClusterBackups,
  signal: AbortSignal,
): Promise<string> {
  const id = await restic.repositoryId(signal).catch((error: unknown) => {
    throw hasCode(error, 'repository-closed') ? backupFailed(`${errorMessage(error)}. ${IF_MISSING}`) : error;
  });
  if (repositoryId !== undefined && id !== repositoryId) {
    throw backupFailed(
      `${settings.target.repository} has the repository ${shortId(id)}, but the backups are in ${shortId(repositoryId)}. ${IF_OTHER}`,
    );
  }
  return id;
}

/** For a target that a person has just named. */
export async function openOrCreate(
  restic: Restic,
  signal: AbortSignal,
): Promise<{ readonly id: string; readonly isNew: boolean }> {
  try {
    return { id: await restic.repositoryId(signal), isNew: false };
  } catch (error) {
    if (!hasCode(error, 'repository-closed')) {
      throw error;
    }
  }
  await restic.create(signal);
  return { id: await restic.repositoryId(signal), isNew: true };
}

export function contentsOf(
  id: string,
  snapshots: readonly Snapshot[],
  clusterId: string,
  own?: OwnSeries,
): RepositoryContents {
  const all = readBackups(snapshots);
  const backups = ownHistory(all, clusterId, own);
  return {
    id,
    completeAt: backups.find(({ isComplete }) => isComplete)?.time ?? 0,
    times: backups.map(({ time }) => time),
    ids: all.map(idOf),
    data: lastOfGenerations(backups).map(({ name, backup, part }) => ({
      name,
      nodeId: part.nodeId,
      mark: part.marks.get(name) ?? '',
      time: backup.time,
      holds: part.kind === 'dump' ? 'dump' : 'files',
    })),
  };
}
