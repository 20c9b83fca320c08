// The lock that seals this node's keys. The daemon reads it at its start, and an operator opens it. When autolock is
// turned on, the manager process reports a new one.
import { SkeinError } from '../../shared/errors.ts';
import { LockFile, type LockState } from '../../shared/identity/lock_file.ts';
import { Sealing } from '../../shared/identity/sealing.ts';
import type { Random } from '../../shared/random.ts';

export class NodeLock {
  private readonly random: Random;
  private readonly file: LockFile;
  private opened: Sealing | undefined;
  private locked: Extract<LockState, { kind: 'locked' }> | undefined;

  /** @param options.directory Raft's directory, where the manager keeps the lock file. */
  constructor(dependencies: { readonly random: Random }, options: { readonly directory: string }) {
    this.random = dependencies.random;
    this.file = new LockFile(dependencies, options);
  }

  /** What seals the certificate's key of a manager; undefined without autolock. */
  get sealing(): Sealing | undefined {
    return this.opened;
  }

  /** Reads the file; true when an operator must unlock it first. */
  async load(): Promise<boolean> {
    const state = await this.file.read();
    this.locked = state.kind === 'locked' ? state : undefined;
    this.opened = state.kind === 'open' ? new Sealing(state.key, this.random) : undefined;
    return this.locked !== undefined;
  }

  /** @throws SkeinError `unlock-key-malformed`, `unlock-key-wrong` */
  unlock(unlockKey: string): void {
    if (this.locked !== undefined) {
      this.opened = new Sealing(this.file.open(this.locked, unlockKey), this.random);
      this.locked = undefined;
    }
  }

  /** True if autolock is on, and this key would unlock the manager after a restart. */
  async fits(unlockKey: string): Promise<boolean> {
    const state = await this.file.read();
    if (state.kind !== 'locked') {
      return false;
    }
    try {
      this.file.open(state, unlockKey);
      return true;
    } catch (error) {
      if (error instanceof SkeinError && ['unlock-key-malformed', 'unlock-key-wrong'].includes(error.code)) {
        return false;
      }
      throw error;
    }
  }

  /** The manager process made this lock key. */
  adopt(key: Uint8Array): void {
    this.opened = new Sealing(key, this.random);
    this.locked = undefined;
  }

  /** For a node that is no longer a manager. */
  forget(): void {
    this.opened = undefined;
    this.locked = undefined;
  }
}
