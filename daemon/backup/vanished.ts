// Notices that the last good backup has left the repository, as when another copy of the cluster has forgotten it.
import { readBackups } from '../../worker/backup/catalog.ts';
import type { Snapshot } from '../../worker/backup/restic.ts';
import { timeOf } from './choose.ts';
import { contentsOf } from './repository.ts';
import type { Run } from './run.ts';

const VANISHED = 'the repository no longer has the last good backup';

/**
 * For a list or a restore. The backups count as failed until the next one.
 * @returns a sentence for a restore, also if an earlier look has noticed it
 */
export async function noteVanished(run: Run, snapshots: readonly Snapshot[]): Promise<string | undefined> {
  const { backups, node, restic, signal } = run;
  const { goodAt, error: recorded } = backups.outcome;
  const sentence = (error: string) => `Only earlier backups are left, because ${error}`;
  if (recorded.startsWith(VANISHED)) {
    return sentence(recorded);
  }
  const isThere = readBackups(snapshots).some(({ time, isComplete }) => isComplete && time === goodAt);
  const listed = contentsOf('', snapshots, node.status().clusterId, backups);
  // A backup that has just ended may have removed the one on record.
  if (isThere || listed.completeAt >= goodAt) {
    return undefined;
  }
  const id = await restic.repositoryId(signal);
  // Another repository in its place says nothing of the backups.
  if (id !== (backups.repositoryId ?? id)) {
    return undefined;
  }
  const error = `${VANISHED}, of ${timeOf({ time: goodAt })}`;
  const record = async () => {
    const { Data } = await node.backup().getStatus(run);
    const names = new Set(Data.filter(({ GoodAt }) => GoodAt === goodAt).map(({ Name }) => Name));
    const data = listed.data
      .filter(({ name }) => names.has(name))
      .map(({ name, nodeId, holds }) => ({ name, nodeId, holds, error }));
    const report = { startedAt: 0, error, pruneError: backups.pruneError, data };
    await run.write({ kind: 'record', report, failure: '' });
    await run.write({ kind: 'change', change: { kind: 'contents', contents: { ...listed, id } } });
  };
  // Only the leader can write, and any manager reads a dump.
  await record().catch(() => undefined);
  return sentence(error);
}
