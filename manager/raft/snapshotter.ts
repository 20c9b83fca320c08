// Takes snapshots of the state. The state is captured at once and written in slices, so that the event loop keeps
// turning. Then the log before the snapshot is cut.
import { BackOff } from '../../shared/async/back_off.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { StateMachine } from './api.ts';
import type { Member, SnapshotMeta } from './core/types.ts';
import type { LogSettings } from './options.ts';
import type { RaftStorage } from './storage/storage.ts';

/** Length of a slice, after which the event loop turns. */
const SLICE_MS = 5;
/** All log entries are in memory, so many large ones make a snapshot due earlier. */
const MAX_LOG_BYTES = 64 * 1024 * 1024;

/**
 * Every member keeps entries for slow followers in memory. Without this limit, 500 entries of 1.5 MiB would take
 * 750 MiB.
 */
const MAX_KEPT_BYTES = 16 * 1024 * 1024;

/**
 * Time to the next try after a snapshot failed. It doubles with each failure. The first retry comes soon, because
 * without snapshots the log grows for ever. Later ones are rare, because each try reads the whole state.
 */
const FIRST_RETRY_MS = 1_000;
const LAST_RETRY_MS = 60_000;

/** Read each time they are needed, because the cluster's spec may change them. */
type Settings = () => Required<LogSettings>;

interface Dependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly storage: RaftStorage;
  readonly stateMachine: StateMachine;
  readonly breathe: () => Promise<void>;
  /** The lowest index with at most that many entries and bytes between it and `index`. */
  readonly tailStart: (index: number, maxEntries: number, maxBytes: number) => number;
  /** Reports a durable snapshot to the core. */
  readonly compact: (snapshot: SnapshotMeta, keepAfter: number) => void;
}

export class Snapshotter {
  private readonly dependencies: Dependencies;
  private readonly settings: Settings;
  private lastIndex = 0;
  private bytes = 0;
  private readonly backOff = new BackOff({ firstMs: FIRST_RETRY_MS, lastMs: LAST_RETRY_MS });
  /** When to try again after a failure; monotonic ms. Undefined when the last try worked. */
  private retryAtMs: number | undefined;
  private running: Promise<void> | undefined;

  constructor(dependencies: Dependencies, settings: Settings) {
    this.dependencies = dependencies;
    this.settings = settings;
  }

  /** A snapshot at this index exists. */
  begin(index: number): void {
    this.lastIndex = Math.max(this.lastIndex, index);
    this.forgetFailure();
  }

  /** An entry of that many bytes was applied. */
  count(bytes: number): void {
    this.bytes += bytes;
  }

  /**
   * Everything up to `applied` is applied. Takes a snapshot when one is due.
   * @param floor see `take`
   */
  progress(
    core: { termAt(index: number): number | undefined; members(): readonly Member[] },
    applied: number,
    floor: number,
  ): void {
    if (this.due(applied)) {
      const meta = { index: applied, term: core.termAt(applied) ?? 0, members: core.members() };
      this.take(meta, Math.min(applied, floor));
    }
  }

  private due(applied: number): boolean {
    const many =
      applied - this.lastIndex >= this.settings().snapshotEveryEntries || this.bytes >= MAX_LOG_BYTES;
    const again = this.retryAtMs !== undefined && this.dependencies.clock.monotonic() >= this.retryAtMs;
    return this.running === undefined && applied > this.lastIndex && (many || again);
  }

  /**
   * Captures the state now, at `meta.index`, and writes it. A failure is logged. After a pause, the next applied
   * entry makes a snapshot due again.
   * @param floor entries after this index are kept in any case, because a follower will need them
   */
  take(meta: SnapshotMeta, floor: number): void {
    const chunks = this.dependencies.stateMachine.snapshot();
    this.lastIndex = meta.index;
    this.bytes = 0;
    this.running = this.write(meta, chunks, floor)
      .then(
        () => this.forgetFailure(),
        (error: unknown) => this.retryLater(meta.index, error),
      )
      .finally(() => {
        this.running = undefined;
      });
  }

  private retryLater(index: number, error: unknown): void {
    const { clock, log } = this.dependencies;
    const delayMs = this.backOff.next();
    this.retryAtMs = clock.monotonic() + delayMs;
    log.error({ error: errorMessage(error), index, retryAfterMs: delayMs }, 'snapshot failed');
  }

  private forgetFailure(): void {
    this.retryAtMs = undefined;
    this.backOff.reset();
  }

  async stop(): Promise<void> {
    await this.running;
  }

  private async write(meta: SnapshotMeta, chunks: Iterable<Uint8Array>, floor: number): Promise<void> {
    const { clock, storage, breathe, tailStart } = this.dependencies;
    const started = clock.monotonic();
    const { temporary, writer } = await storage.beginSnapshot(meta);
    try {
      let sliceEnd = clock.monotonic() + SLICE_MS;
      for (const chunk of chunks) {
        await writer.write(chunk);
        if (clock.monotonic() >= sliceEnd) {
          await breathe();
          sliceEnd = clock.monotonic() + SLICE_MS;
        }
      }
      await writer.finish();
    } catch (error) {
      await writer.abort();
      throw error;
    }
    try {
      await storage.snapshots.publish(temporary, meta);
    } catch (error) {
      await storage.snapshots.discard(temporary);
      throw error;
    }
    const { keepEntries, keepSnapshots } = this.settings();
    const keepAfter = Math.min(tailStart(meta.index, keepEntries, MAX_KEPT_BYTES), floor);
    this.dependencies.compact(meta, keepAfter);
    await storage.compact(meta, keepAfter, keepSnapshots);
    const tookMs = Math.round(clock.monotonic() - started);
    this.dependencies.log.info({ index: meta.index, tookMs }, 'snapshot written');
  }
}
