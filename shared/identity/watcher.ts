// Reloads the identity when another process has renewed its files. The manager uses it, because its daemon renews.
// The kernel reports changed files. If it cannot, because containers use all its watches, the files are read
// regularly.
import { type FSWatcher, watch } from 'node:fs';
import { WorkQueue } from '../async/work_queue.ts';
import type { Clock, Timer } from '../clock.ts';
import { errorMessage } from '../errors.ts';
import type { Startable } from '../lifecycle.ts';
import type { Logger } from '../log.ts';
import { loadIdentity } from './files.ts';
import type { CurrentIdentity } from './identity.ts';
import type { Sealing } from './sealing.ts';

/** A save renames four files; one reading after the last of them is enough. */
const SETTLE_MS = 50;
/** Unwatched files are read this often: a certificate is renewed long before the old one ends. */
const UNWATCHED_PERIOD_MS = 60_000;

export interface IdentityWatcherDependencies {
  readonly identity: CurrentIdentity;
  readonly clock: Clock;
  readonly log: Logger;
  /** What opens the key while this manager is under autolock. */
  readonly lock?: () => Sealing | undefined;
}

export class IdentityWatcher implements Startable {
  private readonly dependencies: IdentityWatcherDependencies;
  private readonly directory: string;
  private watcher: FSWatcher | undefined;
  private timer: Timer | undefined;
  private nextLook: Timer | undefined;
  private readonly readings = new WorkQueue();

  constructor(dependencies: IdentityWatcherDependencies, options: { readonly directory: string }) {
    this.dependencies = dependencies;
    this.directory = options.directory;
  }

  async start(): Promise<void> {
    try {
      this.watcher = watch(this.directory, () => this.changed());
      this.watcher.on('error', (error) => this.goUnwatched(error));
    } catch (error) {
      this.goUnwatched(error);
    }
    // The files may have changed between loading and watching.
    this.changed();
  }

  async stop(): Promise<void> {
    this.watcher?.close();
    this.timer?.cancel();
    this.nextLook?.cancel();
    await this.readings.settled();
  }

  private goUnwatched(error: unknown): void {
    this.dependencies.log.warn(
      { error: errorMessage(error), periodMs: UNWATCHED_PERIOD_MS },
      'cannot watch the certificates: reading them now and then instead',
    );
    this.lookLater();
  }

  private lookLater(): void {
    this.nextLook = this.dependencies.clock.after(UNWATCHED_PERIOD_MS, () => {
      this.changed();
      this.lookLater();
    });
  }

  /** Reads the files soon. */
  changed(): void {
    this.timer?.cancel();
    this.timer = this.dependencies.clock.after(SETTLE_MS, () => this.readings.later(() => this.read()));
  }

  private async read(): Promise<void> {
    const { identity, clock, log } = this.dependencies;
    try {
      const lock = this.dependencies.lock?.();
      const loaded = await loadIdentity(this.directory, clock.now(), { allowExpired: true, lock });
      const held = identity.get();
      if (loaded.certificateChainPem !== held.certificateChainPem || loaded.rootPem !== held.rootPem) {
        identity.set(loaded);
        log.info({ nodeId: loaded.nodeId, role: loaded.role }, 'the certificate was renewed');
      }
    } catch (error) {
      log.warn(
        { error: errorMessage(error) },
        'the certificates changed, but cannot be read; keeping the old ones',
      );
    }
  }
}
