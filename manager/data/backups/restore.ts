// Restores a cluster from a backup. The file is read and checked to its end before anything is written. Then raft
// begins with its state, and this node replaces the former managers.
import { createReadStream } from 'node:fs';
import type { Sealing } from '../../../shared/identity/sealing.ts';
import type { Cluster } from '../../../shared/model/cluster.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import type { Random } from '../../../shared/random.ts';
import { storeCodec } from '../../../shared/wire/objects/store.ts';
import { skipUsedSerials } from '../../watch/alerts/records.ts';
import { forgetNode, hasLiveTasks, orphanTasks } from '../../control/calls/nodes.ts';
import { tieOf } from '../homes/claims.ts';
import { localHomes } from '../backup_status/backups.ts';
import { inBatches } from '../../store/commit/weight.ts';
import { changeHome } from '../homes/change_home.ts';
import { hasStarted, isOnNode } from '../homes/records.ts';
import { shutDown } from '../homes/release.ts';
import { adoptRestored } from '../homes/settle.ts';
import { realDisk } from '../../raft/storage/disk.ts';
import { openDataKey } from '../../raft/storage/key.ts';
import { RaftStorage } from '../../raft/storage/storage.ts';
import type { Store } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { readSnapshot, writeSnapshot } from '../../store/snapshot.ts';
import type { State } from '../../store/tables/state.ts';
import { doubtMirrors } from '../homes/mirror_records.ts';
import { VolumePlaces } from '../../store/volume_places.ts';
import { backupDamaged } from './errors.ts';
import { type BackupMeta, type BackupSecret, openBackup } from './format.ts';
import type { Loss } from '../../../shared/model/volumes/backup.ts';
import { noteRestore } from './records.ts';

export interface RestoredCluster {
  readonly meta: BackupMeta;
  readonly state: State;
  readonly cluster: Cluster;
}

/**
 * Reads the whole file.
 * @throws SkeinError see `errors.ts`
 */
export async function readBackup(file: string, secret: BackupSecret): Promise<RestoredCluster> {
  const { meta, chunks } = await openBackup(createReadStream(file), secret);
  const state = await readSnapshot(chunks, storeCodec);
  const cluster = clusterOf(state);
  if (cluster === undefined || cluster.id !== meta.clusterId) {
    throw backupDamaged('it contains no cluster');
  }
  return { meta, state, cluster };
}

/** Writes raft's first files, with the restored state and this node as the only member. */
export async function seedRaft(
  dependencies: { readonly random: Random },
  options: {
    readonly directory: string;
    readonly lock: Sealing | undefined;
    readonly member: { readonly raftId: number; readonly nodeId: Id; readonly address: string };
  },
  restored: RestoredCluster,
): Promise<void> {
  const { random } = dependencies;
  const { directory, lock, member } = options;
  const dataKey = await openDataKey(realDisk, random, directory, lock);
  const storage = new RaftStorage({ disk: realDisk, random }, { directory, dataKey });
  await storage.load();
  const { index, term } = restored.meta;
  const snapshot = { index, term, members: [{ ...member, learner: false }] };
  await storage.createFrom(member.raftId, snapshot, writeSnapshot(restored.state, storeCodec));
  await storage.close();
}

/**
 * Replaces the former managers with this node. Their certificates are refused and their tasks are placed anew.
 * Tasks whose data is on one of them wait until that host joins again.
 * Workers stay. They count as down until they reach a manager.
 * @param loss the nodes that never come back with their data. With `all`, the workers go too
 */
export async function replaceManagers(store: Store, node: Node, loss?: Loss): Promise<void> {
  const gone = [...store.view.all('node')].filter(
    (old) => loss === 'all' || old.spec.desiredRole === 'manager' || old.role === 'manager',
  );
  const isStateful = (task: Task) =>
    isOnNode(task) && !isTerminal(task.desiredState) && tieOf(store.view, task)?.hasHome;
  await store.update((tx) => noteRestore(tx, node.id, loss === undefined ? [] : gone));
  await store.update((tx) => tx.create('node', node));
  await store.update(skipUsedSerials);
  await doubtHomes(store);
  await store.update(doubtMirrors);
  await forgetTypedConstraints(store);
  for (const { id } of gone) {
    for (const task of store.view.tasksByNode(id).filter(isStateful)) {
      await store.update((tx) => adoptRestored({ tx, places: new VolumePlaces() }, task));
    }
    await store.update((tx) => {
      const old = tx.get('node', id);
      if (old !== undefined) {
        forgetNode(tx, old);
      }
    });
    // Each round ends some of the tasks, so this ends.
    while (hasLiveTasks(store.view.tasksByNode(id))) {
      await store.update((tx) => orphanTasks(tx, id));
    }
  }
}

/** The data may have moved since the backup. The marks of the nodes will tell. */
async function doubtHomes(store: Store): Promise<void> {
  for (const batch of inBatches(localHomes(store.view), (home) => JSON.stringify(home).length)) {
    await store.update((tx) => {
      for (const { spec, copy } of batch) {
        changeHome(tx, 'noted', spec.name, { ...copy, restoredAt: tx.now });
      }
    });
  }
}

/** The person may have taken such a constraint back since the backup, so it gives up no data any more. */
async function forgetTypedConstraints(store: Store): Promise<void> {
  for (const { id } of [...store.view.all('service')].filter((one) => one.typedConstraints !== undefined)) {
    await store.update((tx) => {
      const stored = tx.get('service', id);
      if (stored !== undefined) {
        const { typedConstraints: _, ...service } = stored;
        tx.update('service', service);
      }
      for (const task of tx.tasksByService(id).filter((one) => isOnNode(one) && !hasStarted(one))) {
        shutDown(tx, task);
      }
    });
  }
}
