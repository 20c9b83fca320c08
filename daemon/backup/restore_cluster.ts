// Makes this host the first manager of the cluster in a repository, with its images. The data follows when the other hosts
// have joined.
import { readableMessage } from '../../shared/errors.ts';
import { same } from '../../shared/model/same.ts';
import type { BackupTarget, Loss } from '../../shared/model/volumes/backup.ts';
import { type Backup, FILENAMES, readBackups } from '../../worker/backup/catalog.ts';
import { backupFailed } from '../../worker/backup/errors.ts';
import type { Restic } from '../../worker/backup/restic.ts';
import type { LocalImageStore } from '../../worker/image/local_store.ts';
import type { RestoreRequest } from '../api/backend.ts';
import type { Followed } from '../api/remote/follow_node.ts';
import { backupsUpTo, idOf, isChosen, type Moment, passedOverText, sourceText, timeOf } from './choose.ts';
import { contextOf } from './journal.ts';
import type { BackupNode, Run } from './run.ts';
import { rivalsOf, rivalsOfCluster } from './series.ts';

export interface ClusterRestore {
  readonly target: BackupTarget;
  readonly passphrase: string;
  readonly moment: Moment;
  readonly loss: Loss;
  readonly addresses: Pick<RestoreRequest, 'listenAddr' | 'advertiseAddr' | 'dataPathAddr'>;
}

/** It may be repeated until backups are resumed. */
export async function restoreCluster(
  {
    node,
    images,
    restic,
  }: { readonly node: BackupNode; readonly images: LocalImageStore; readonly restic: Restic },
  { target, passphrase, moment, loss, addresses }: ClusterRestore,
  { signal, tell }: Followed,
): Promise<Backup> {
  const context = contextOf(signal);
  const stored = async () => (await node.backup().getSettings(context)).backups;
  const { state, clusterId } = node.status();
  const own = state === 'inactive' ? undefined : await stored();
  if (state !== 'inactive' && own?.isPaused !== true) {
    throw backupFailed(
      'this node is part of a swarm: restore a cluster on a new machine, or data with `skein volume restore`',
    );
  }
  const all = readBackups(await restic.snapshots(signal));
  const [backup, ...earlier] = backupsUpTo(all, moment, clusterId, own);
  if (state === 'inactive') {
    const warning = backup.isComplete ? '' : '. It is incomplete, so some data comes from earlier ones';
    tell({ Note: `Restoring backup ${idOf(backup)} of ${timeOf(backup)}${warning}` });
    const [rival] = rivalsOf(all, backup);
    const former = earlier.find(({ series }) => series !== backup.series);
    if (rival !== undefined) {
      tell({ Note: passedOverText(rival) });
    } else if (former !== undefined && !isChosen(moment)) {
      tell({
        Note: `The cluster was restored, or its backups were set anew, after backup ${sourceText(former)}. If that was a drill, run \`skein swarm leave --force\`, and name that backup with --backup`,
      });
    }
    // Images go first, because a task without its image uses up its restarts.
    const archives = backup.parts.filter(({ kind }) => kind === 'image');
    for (const [index, { snapshotId }] of archives.entries()) {
      tell({ Progress: `image ${index + 1} of ${archives.length}` });
      await restic.read(snapshotId, FILENAMES.image, signal, (file) => images.load(file, { signal }));
    }
    const secret = { kind: 'passphrase', text: passphrase } as const;
    await restic.read(backup.snapshotId, FILENAMES.cluster, signal, (file) =>
      node.restore({ ...addresses, backup: file, secret, loss }),
    );
  } else {
    tell({
      Note: `The state of the first restore stays, and missing data comes from backup ${idOf(backup)}. For another state, run \`skein swarm leave --force\` first`,
    });
  }
  // The repository may have another address or other keys by now.
  const settings = (await stored())?.settings;
  if (settings !== undefined && !same(settings.target, target)) {
    await node.backup().change({ kind: 'set', settings: { ...settings, target } }, context);
  }
  if (settings !== undefined && isChosen(moment)) {
    await node.backup().change({ kind: 'chosen', backup: { id: idOf(backup), time: backup.time } }, context);
  }
  return backup;
}

/** @throws SkeinError `backup-failed` if the cluster from which this one was restored still makes backups */
export async function refuseDrill({ backups, clock, node, restic, signal, tell }: Run): Promise<void> {
  const { isPaused, seriesAt } = backups;
  if (!isPaused || seriesAt === undefined) {
    return;
  }
  const snapshots = await restic.snapshots(signal).catch((error: unknown) => {
    signal.throwIfAborted();
    tell({
      Note: `It is not known whether the former cluster still makes backups: ${readableMessage(error)}`,
    });
    return [];
  });
  const [since] = rivalsOfCluster(readBackups(snapshots), node.status().clusterId, backups, clock.now());
  if (since !== undefined) {
    throw backupFailed(
      `another copy of this cluster has made backup ${sourceText(since)}, after this one was restored. If this is a drill, leave its backups paused. If the other cluster is gone for good, add --force`,
    );
  }
}
