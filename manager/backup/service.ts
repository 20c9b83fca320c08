// Makes a backup of the running cluster, on any manager. It has everything that was committed before the call. That
// includes the CA's key, join tokens and network keys, because they are in the store.
// It also plans and records the backups and restores that the daemon makes with restic.
import type { BackupStatus } from '../../shared/api/backups.ts';
import { poll } from '../../shared/async/poll.ts';
import { newId } from '../../shared/ids.ts';
import type { Clock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import type {
  BackupChange,
  BackupJob,
  BackupPart,
  BackupReport,
  BackupRequest,
  BackupService,
  RestoredData,
  RestoreGroup,
  RestoreWish,
} from '../../shared/protocol/backup.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import type { Random } from '../../shared/random.ts';
import type { RaftNode } from '../raft/api.ts';
import type { Store } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';
import { type BackupSecret, sealBackup } from './format.ts';
import { backupStatus } from './status/backups.ts';
import { dataJobs, type ImageCopy, imageJobs } from './backup_plan.ts';
import { changeBackups, inheritLabels, recordBackup } from './records.ts';
import type { VolumePlaces } from '../store/volume_places.ts';
import { commitRestore, describeData, planRestore } from './restore_plan.ts';

/** After an election, nodes need a moment to call in and to list their images. */
const REPORTS = { everyMs: 100, limitMs: 30_000 };

export interface BackupMakerDependencies {
  /** `snapshot` captures the state, and `version` is its raft index. */
  readonly store: Store & { readonly version: number; snapshot(): Iterable<Uint8Array> };
  readonly raft: Pick<RaftNode, 'readBarrier' | 'status'>;
  readonly images: { readonly isComplete: boolean; copies(): readonly ImageCopy[] };
  readonly volumes: VolumePlaces;
  readonly clock: Clock;
  readonly random: Random;
}

export class BackupMaker implements BackupService {
  private readonly dependencies: BackupMakerDependencies;

  constructor(dependencies: BackupMakerDependencies) {
    this.dependencies = dependencies;
  }

  /** @throws SkeinError `no-unlock-key`, `backup-passphrase-short`, and the errors of the read barrier */
  async *create(request: BackupRequest, context: CallContext): AsyncGenerator<BackupPart, void, undefined> {
    const { store, raft, clock, random } = this.dependencies;
    await raft.readBarrier(context.signal);
    // There is no await from here to the snapshot, so index, secret and state match.
    const cluster = clusterOf(store.view);
    if (cluster === undefined) {
      throw new SkeinError(
        'unavailable',
        'no-cluster',
        'this manager does not know its cluster yet: try again',
      );
    }
    const secret = secretOf(request, cluster.unlockKey);
    const meta = {
      clusterId: cluster.id,
      index: store.version,
      term: raft.status().term,
      createdAt: clock.now(),
    };
    const chunks = store.snapshot();
    for await (const data of sealBackup(meta, chunks, secret, random)) {
      context.signal.throwIfAborted();
      yield { data };
    }
  }

  async getSettings() {
    const backups = clusterOf(this.dependencies.store.view)?.backups;
    return backups === undefined ? {} : { backups };
  }

  async getStatus({ signal }: CallContext): Promise<BackupStatus> {
    const { store, raft } = this.dependencies;
    await raft.readBarrier(signal);
    return backupStatus(store.view);
  }

  change(change: BackupChange): Promise<void> {
    return changeBackups(this.dependencies.store, change, newId(this.dependencies.random));
  }

  async plan({ signal }: CallContext): Promise<readonly BackupJob[]> {
    const { store, raft, images, clock } = this.dependencies;
    const leads = () => raft.status().raftId === raft.status().leaderId;
    await raft.readBarrier(signal);
    await poll({ ...REPORTS, clock, signal }, () => images.isComplete || !leads() || undefined);
    if (!leads()) {
      throw new SkeinError('unavailable', 'leader-changed', 'another manager leads now: try again');
    }
    return [...dataJobs(store.view), ...imageJobs(store.view, images.copies())];
  }

  record(report: BackupReport): Promise<void> {
    return recordBackup(this.dependencies.store, report);
  }

  async describeData({
    name,
    nodeId,
  }: {
    readonly name: string;
    readonly nodeId: string;
  }): Promise<RestoredData> {
    return describeData(this.dependencies.store.view, name, nodeId);
  }

  async prepareRestore(wish: RestoreWish, { signal }: CallContext): Promise<readonly RestoreGroup[]> {
    const { store, raft } = this.dependencies;
    await raft.readBarrier(signal);
    await inheritLabels(store);
    return planRestore(store.view, wish);
  }

  commitRestore(group: RestoreGroup): Promise<void> {
    return this.dependencies.store.update((tx) =>
      commitRestore({ tx, places: this.dependencies.volumes }, group),
    );
  }
}

function secretOf(request: BackupRequest, unlockKey: string): BackupSecret {
  if (!request.useUnlockKey) {
    return { kind: 'passphrase', text: request.passphrase };
  }
  if (unlockKey === '') {
    throw new SkeinError(
      'invalid',
      'no-unlock-key',
      'the swarm has no unlock key (autolock is off): seal the backup with a passphrase',
    );
  }
  return { kind: 'unlock-key', text: unlockKey };
}
