// Applies autolock on this manager. It keeps the lock file as the cluster's unlock key demands, and raft's data key
// sealed while there is a lock. The daemon seals the certificate's key; this class tells it the lock key.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import { LOCK_KEY_BYTES, LockFile, type LockState } from '../../shared/identity/lock_file.ts';
import { isSealed, Sealing } from '../../shared/identity/sealing.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { Random } from '../../shared/random.ts';
import type { RaftNode } from '../raft/api.ts';
import { realDisk } from '../raft/storage/disk.ts';
import { DATA_KEY_FILE, openDataKey, writeDataKey } from '../raft/storage/key.ts';
import type { Store } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';

/** Time to the next try after a pass that failed (the disk is full) or that has to wait for a leader. */
const RETRY_MS = 5_000;

export interface LockKeeperDependencies {
  readonly store: Pick<Store, 'view' | 'watch'>;
  readonly raft: Pick<RaftNode, 'status' | 'readBarrier'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Called with a new lock key, with which the daemon seals the certificate's key. */
  readonly onLock: (lockKey: Uint8Array) => void;
}

export interface LockKeeperOptions {
  /** Raft's directory. */
  readonly directory: string;
  /** The lock with which this manager was started, if it has one. */
  readonly lock: Sealing | undefined;
}

export class LockKeeper implements Startable {
  private readonly dependencies: LockKeeperDependencies;
  private readonly directory: string;
  private readonly file: LockFile;
  private sealing: Sealing | undefined;
  /** True when the store has everything that was committed before this process started. */
  private isCurrent = false;
  private unsubscribe: (() => void) | undefined;
  private retry: Timer | undefined;
  private readonly passes: WorkQueue;

  constructor(dependencies: LockKeeperDependencies, options: LockKeeperOptions) {
    this.dependencies = dependencies;
    this.directory = options.directory;
    this.sealing = options.lock;
    this.file = new LockFile(dependencies, { directory: options.directory });
    this.passes = new WorkQueue((error) => {
      dependencies.log.error(
        { error: errorMessage(error), retryMs: RETRY_MS },
        'cannot seal the keys of this manager as the cluster demands: trying again',
      );
      this.askLater();
    });
  }

  /** Seals this manager's keys. Undefined until autolock is turned on for the first time. */
  get lock(): Sealing | undefined {
    return this.sealing;
  }

  /** Resolves when the files match the store, or when that has to wait for a leader. */
  async start(): Promise<void> {
    this.unsubscribe = this.dependencies.store.watch((event) => {
      if (event.kind === 'restored' || event.commit.changes.some((change) => change.table === 'cluster')) {
        this.ask();
      }
    });
    this.ask();
    await this.passes.settled();
  }

  async stop(): Promise<void> {
    this.unsubscribe?.();
    await this.passes.settled();
    this.retry?.cancel();
  }

  private ask(): void {
    this.passes.later(() => this.pass());
  }

  private askLater(): void {
    this.retry?.cancel();
    this.retry = this.dependencies.clock.after(RETRY_MS, () => this.ask());
  }

  private async pass(): Promise<void> {
    const state = await this.file.read();
    if (this.missing(state) !== undefined && !this.isCurrent) {
      // After a restart the newest entries are not applied before there is a leader. The key that closed this lock
      // may be among them.
      const { raft } = this.dependencies;
      if (raft.status().leaderId === 0) {
        this.askLater();
        return;
      }
      await raft.readBarrier();
      this.isCurrent = true;
    }
    const unlockKey = this.missing(state);
    if (unlockKey !== undefined) {
      await this.change(state, unlockKey);
    }
    await this.sealDataKey();
  }

  /** The unlock key that the lock should have but does not. */
  private missing(state: LockState): string | undefined {
    const cluster = clusterOf(this.dependencies.store.view);
    return cluster === undefined || this.fits(state, cluster.unlockKey) ? undefined : cluster.unlockKey;
  }

  private async change(state: LockState, unlockKey: string): Promise<void> {
    if (state.kind === 'none') {
      await this.makeLock(unlockKey);
      return;
    }
    await this.file.write(this.keyOf(state), unlockKey);
    this.dependencies.log.info(
      { locked: unlockKey !== '' },
      unlockKey === '' ? 'autolock is off' : 'the unlock key was changed',
    );
  }

  private async makeLock(unlockKey: string): Promise<void> {
    const key = this.dependencies.random.bytes(LOCK_KEY_BYTES);
    await this.file.write(key, unlockKey);
    this.sealing = new Sealing(key, this.dependencies.random);
    this.dependencies.onLock(key);
    this.dependencies.log.info({}, 'autolock is on: after a restart this manager asks for the unlock key');
  }

  private fits(state: LockState, unlockKey: string): boolean {
    if (state.kind !== 'locked' || unlockKey === '') {
      return state.kind !== 'locked' && unlockKey === '';
    }
    try {
      this.file.open(state, unlockKey);
      return true;
    } catch (error) {
      if (error instanceof SkeinError && error.code === 'unlock-key-wrong') {
        return false;
      }
      throw error;
    }
  }

  private keyOf(state: LockState): Uint8Array {
    if (this.sealing !== undefined) {
      return this.sealing.key;
    }
    if (state.kind === 'open') {
      this.sealing = new Sealing(state.key, this.dependencies.random);
      this.dependencies.onLock(state.key);
      return state.key;
    }
    throw new SkeinError('internal', 'lock-unknown', 'this manager runs although its lock was never opened');
  }

  private async sealDataKey(): Promise<void> {
    const { sealing } = this;
    if (sealing === undefined || isSealed(await readFile(join(this.directory, DATA_KEY_FILE)))) {
      return;
    }
    const key = await openDataKey(realDisk, this.dependencies.random, this.directory, sealing);
    await writeDataKey(realDisk, this.directory, key, sealing);
  }
}
