// Makes a backup of the running cluster, on any manager. It has everything that was committed before the call. That
// includes the CA's key, join tokens and network keys, because they are in the store.
// It also plans and records the backups and restores that the daemon makes with restic.
import type { BackupStatus } from '../../../shared/api/backups.ts';
import { poll } from '../../../shared/async/poll.ts';
import { newId } from '../../../shared/ids.ts';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type {
  Advance,
  AttemptId,
  BackupChange,
  BackupJob,
  BackupPart,
  BackupRequest,
  BackupService,
  BackupWork,
  BeginRequest,
  Begun,
  RestoredData,
  RestoreGroup,
} from '../../../shared/protocol/backup.ts';
import type { RestoreDetails } from '../../../shared/model/volumes/backup_work.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { Random } from '../../../shared/random.ts';
import { wardenOf } from '../../access/warden.ts';
import type { RaftNode } from '../../raft/api.ts';
import type { ReadView, Store } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { type BackupSecret, sealBackup } from './format.ts';
import { backupStatus } from '../backup_status/backups.ts';
import { dataJobs, type ImageCopy, imageJobs } from './backup_plan.ts';
import { changeBackups, inheritLabels, recordBackup, type Writer } from './records.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { commitRestore, describeData, planRestore } from './restore_plan.ts';
import { type BackupDrivers, showWork } from './drivers.ts';
import { restOfRestore } from './restore_rest.ts';
import { afterStep } from './steps.ts';
import { beginWork, requireNoRestore } from './turns.ts';

/** After an election, nodes need a moment to call in and to list their images. */
const REPORTS = { everyMs: 100, limitMs: 30_000 };

export interface BackupMakerDependencies {
  /** `snapshot` captures the state, and `version` is its raft index. */
  readonly store: Store & { readonly version: number; snapshot(): Iterable<Uint8Array> };
  readonly raft: Pick<RaftNode, 'readBarrier' | 'status'>;
  readonly images: { readonly isComplete: boolean; copies(): readonly ImageCopy[] };
  readonly volumes: VolumePlaces;
  readonly drivers: Pick<BackupDrivers, 'attemptOf'>;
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
    const { store, raft, images } = this.dependencies;
    await raft.readBarrier(signal);
    await this.untilNodesHaveCalled(signal);
    return [...dataJobs(store.view), ...imageJobs(store.view, images.copies())];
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

  async prepareRestore(restore: RestoreDetails, { signal }: CallContext): Promise<readonly RestoreGroup[]> {
    const { store, raft } = this.dependencies;
    await raft.readBarrier(signal);
    return restOfRestore(store.view, restore);
  }

  async begin(request: BeginRequest, { peer, signal }: CallContext): Promise<Begun> {
    const { store, raft, random } = this.dependencies;
    const { wish } = request;
    await raft.readBarrier(signal);
    const judge = (view: ReadView, wished: typeof wish) => {
      const warden = wardenOf(view, peer, store.timeOfDay());
      if (wished.kind === 'forget') {
        warden?.requireAdmin('forgetting backups');
      } else if (wished.kind === 'restore') {
        warden?.requireRestore(wished);
      } else {
        warden?.requireBackups();
      }
    };
    judge(store.view, wish);
    if (wish.kind === 'restore') {
      await inheritLabels(store);
    }
    return store.update((tx) => {
      const data = wish.kind === 'restore' ? planRestore(tx, wish).flatMap((group) => group.data) : [];
      // Lost data that shares the home comes back too.
      judge(tx, wish.kind === 'restore' ? { ...wish, names: data.map(({ name }) => name) } : wish);
      return beginWork(
        tx,
        newId(random),
        request,
        data.map(({ name, from, wasLost }) => ({ name, from, wasLost })),
      );
    });
  }

  async getWork({ id, round }: AttemptId, { signal }: CallContext): Promise<BackupWork> {
    const { store, raft } = this.dependencies;
    await raft.readBarrier(signal);
    if (round > 1) {
      await this.untilNodesHaveCalled(signal);
    }
    const operation = store.view.get('operation', id);
    if (operation?.kind !== 'backup' && operation?.kind !== 'restore') {
      throw new SkeinError('not-found', 'no-such-operation', `no backup or restore has the id ${id}`);
    }
    return operation;
  }

  async advance({ attempt: id, step, notes }: Advance): Promise<void> {
    const { store, drivers, volumes, random } = this.dependencies;
    const attempt = id && drivers.attemptOf(id);
    const writer = (isLast: boolean): Writer => ({
      get view() {
        return store.view;
      },
      timeOfDay: () => store.timeOfDay(),
      update: (write) =>
        attempt?.write((operation, tx) => {
          write(tx);
          return isLast ? afterStep(operation, step, notes) : operation;
        }) ?? store.update(write),
    });
    switch (step.kind) {
      case 'change':
        return changeBackups(writer(false), step.change, newId(random));
      case 'record':
        return recordBackup(writer(false), step.report, writer(true));
      case 'forgetting':
        return writer(true).update(requireNoRestore);
      case 'commit':
        return writer(true).update((tx) => commitRestore({ tx, places: volumes }, step.group));
      default:
        return attempt?.write((operation) => afterStep(operation, step, notes));
    }
  }

  async show({ attempt, text }: { readonly attempt: AttemptId; readonly text: string }): Promise<void> {
    showWork(this.dependencies.drivers.attemptOf(attempt), 'busy', text);
  }

  private async untilNodesHaveCalled(signal: AbortSignal): Promise<void> {
    const { raft, images, clock } = this.dependencies;
    const leads = () => raft.status().raftId === raft.status().leaderId;
    await poll({ ...REPORTS, clock, signal }, () => images.isComplete || !leads() || undefined);
    if (!leads()) {
      throw new SkeinError('unavailable', 'leader-changed', 'another manager leads now: try again');
    }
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
