// Keeps the leader's last views in files, for a daemon that starts while nobody leads. A reboot empties their directory.
// A file is written a while after its view has changed. Until then its name says that it is outdated.
import { mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import { ownTurn } from '../../../shared/async/slices.ts';
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { same } from '../../../shared/model/same.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { OverlayIdentity } from '../api.ts';
import { CURRENT, encodeIdentity, encodeView, IDENTITY_FILE, OUTDATED } from './view_files.ts';

/** Changes within this time share a write, and no task waits for it. */
const WRITE_AFTER_MS = 1_000;
/** Large views wait longer: this many times as long as the last writes took, up to the limit. */
const REST_FACTOR = 100;
const REST_MAX_MS = 10_000;
const UNFINISHED_FILE = 'unfinished';

export interface KeptViewsDependencies {
  readonly clock: Clock;
  readonly log: Logger;
}

export class KeptViews {
  readonly directory: string;
  private readonly dependencies: KeptViewsDependencies;
  private readonly told = new Map<Id, NetworkView>();
  private readonly unwritten = new Set<Id>();
  private identity: OverlayIdentity | undefined;
  private timer: Timer | undefined;
  private delayMs = WRITE_AFTER_MS;
  private isStopped = false;

  constructor(dependencies: KeptViewsDependencies, { directory }: { readonly directory: string }) {
    this.dependencies = dependencies;
    this.directory = directory;
  }

  /** What a leader has sent to this daemon. */
  get views(): ReadonlyMap<Id, NetworkView> {
    return this.told;
  }

  /** Writes at once, because an identity is small and rarely changes. */
  setIdentity(identity: OverlayIdentity): void {
    if (!this.isStopped && !same(identity, this.identity)) {
      this.attempt(() => {
        rmSync(this.pathOf(IDENTITY_FILE), { force: true });
        this.replace(IDENTITY_FILE, encodeIdentity(identity));
        this.identity = identity;
      });
    }
  }

  /** Call this before the kernel follows the view. */
  setView(view: NetworkView): void {
    const { networkId } = view;
    this.told.set(networkId, view);
    if (!this.unwritten.has(networkId)) {
      this.unwritten.add(networkId);
      this.attempt(() => renameSync(this.pathOf(networkId + CURRENT), this.pathOf(networkId + OUTDATED)));
    }
    this.schedule();
  }

  removeView(networkId: Id): void {
    this.told.delete(networkId);
    this.unwritten.delete(networkId);
    for (const ending of [CURRENT, OUTDATED]) {
      this.attempt(() => rmSync(this.pathOf(networkId + ending)));
    }
  }

  /** Removes what earlier daemons kept of other networks. */
  retain(networkIds: ReadonlySet<Id>): void {
    this.attempt(() => {
      for (const { name, ext } of readdirSync(this.directory).map((file) => parse(file))) {
        if (ext !== '' && !networkIds.has(name)) {
          this.removeView(name);
        }
      }
    });
  }

  /** Writes the views that still wait. */
  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
    for (const networkId of this.unwritten) {
      this.write(networkId);
    }
  }

  /** Instead of `stop`, when the node leaves its swarm. */
  destroy(): void {
    this.unwritten.clear();
    this.stop();
    this.attempt(() => rmSync(this.directory, { recursive: true }));
  }

  private schedule(): void {
    if (!this.isStopped && this.unwritten.size > 0) {
      this.timer ??= this.dependencies.clock.after(this.delayMs, () => void this.writeAll());
    }
  }

  private async writeAll(): Promise<void> {
    const { clock } = this.dependencies;
    let costMs = 0;
    let hasFailed = false;
    for (const networkId of [...this.unwritten]) {
      await ownTurn(clock);
      const begin = clock.monotonic();
      hasFailed ||= !this.isStopped && !this.write(networkId);
      costMs += clock.monotonic() - begin;
    }
    const restMs = hasFailed ? REST_MAX_MS : Math.min(costMs * REST_FACTOR, REST_MAX_MS);
    this.delayMs = Math.max(WRITE_AFTER_MS, restMs);
    this.timer = undefined;
    this.schedule();
  }

  /** Synchronous, so that no later view can come between the write and the name `current`. */
  private write(networkId: Id): boolean {
    const view = this.told.get(networkId);
    return (
      view === undefined ||
      this.attempt(() => {
        this.replace(networkId + OUTDATED, encodeView(view));
        renameSync(this.pathOf(networkId + OUTDATED), this.pathOf(networkId + CURRENT));
        this.unwritten.delete(networkId);
      })
    );
  }

  private replace(file: string, text: string): void {
    mkdirSync(this.directory, { recursive: true, mode: 0o700 });
    writeFileSync(this.pathOf(UNFINISHED_FILE), text, { mode: 0o600 });
    renameSync(this.pathOf(UNFINISHED_FILE), this.pathOf(file));
  }

  /** Networks work without these files, so a failure is only logged. A missing file is no failure. */
  private attempt(work: () => void): boolean {
    try {
      work();
      return true;
    } catch (error) {
      if (!hasErrno(error, 'ENOENT')) {
        const reason = errorMessage(error);
        this.dependencies.log.warn({ reason }, 'cannot keep the views of networks for a restart');
      }
      return false;
    }
  }

  private pathOf(file: string): string {
    return join(this.directory, file);
  }
}
