// This node's certificate and key on disk. With autolock a manager's key is sealed. Writes never overlap.
import { WorkQueue } from '../../shared/async/work_queue.ts';
import type { Clock } from '../../shared/clock.ts';
import { factsOf } from '../../shared/identity/certificate.ts';
import { loadIdentity, removeIdentity, saveIdentity } from '../../shared/identity/files.ts';
import type { Identity } from '../../shared/identity/identity.ts';
import type { NodeLock } from './node_lock.ts';

export class IdentityStore {
  private readonly clock: Clock;
  private readonly lock: Pick<NodeLock, 'sealing'>;
  private readonly directory: string;
  private readonly writes = new WorkQueue();

  constructor(
    dependencies: { readonly clock: Clock; readonly lock: Pick<NodeLock, 'sealing'> },
    options: { readonly directory: string },
  ) {
    this.clock = dependencies.clock;
    this.lock = dependencies.lock;
    this.directory = options.directory;
  }

  /** The identity that the manager process has just made. */
  fresh(): Promise<Identity> {
    return loadIdentity(this.directory, this.clock.now());
  }

  /** The identity from before the restart. It may have expired. */
  async ofBefore(): Promise<Identity> {
    if (this.lock.sealing !== undefined) {
      // The daemon may have been killed after the lock was made, and before this key was sealed.
      await this.seal();
    }
    return this.load();
  }

  /**
   * The identity to show to the managers. If the held one is not valid now, this node's manager may have saved a newer
   * one.
   */
  async valid(held: Identity): Promise<Identity> {
    const { notBefore, notAfter } = factsOf(held);
    const now = this.clock.now();
    return now < notBefore || now > notAfter ? await this.load() : held;
  }

  save(identity: Identity): Promise<void> {
    return this.writes.run(() => this.write(identity));
  }

  /** Writes the saved identity again, sealed by the present lock. */
  seal(): Promise<void> {
    return this.writes.run(async () => this.write(await this.load()));
  }

  private load(): Promise<Identity> {
    const lock = this.lock.sealing;
    return loadIdentity(this.directory, this.clock.now(), { allowExpired: true, lock });
  }

  private write(identity: Identity): Promise<void> {
    return saveIdentity(
      this.directory,
      identity,
      identity.role === 'manager' ? this.lock.sealing : undefined,
    );
  }

  async remove(): Promise<void> {
    await removeIdentity(this.directory);
  }
}
