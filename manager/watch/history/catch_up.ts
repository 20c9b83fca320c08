// Fetches from the other managers what this one has missed: the time before it joined, while it was down or its disk was full,
// and damaged lines. Managers that have missed nothing exchange only a list of digests.
import type { HistoryMoment } from '../../../shared/api/history.ts';
import { BackOff } from '../../../shared/async/back_off.ts';
import { inSlices, mapped } from '../../../shared/async/slices.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Logger } from '../../../shared/log.ts';
import type { HistoryService } from '../../../shared/protocol/history.ts';
import type { Archive } from './archive.ts';
import { isFigure, readLines } from './lines.ts';
import { SLOT_MS, startOfStep } from './points.ts';

/** A manager that has just started may not know or reach the others yet, so its first passes come sooner. */
const PAUSES = { firstMs: 1_000, lastMs: SLOT_MS };
/** This long after its end, each manager has written a slot, so their digests agree. */
const SETTLE_MS = 30_000;

export interface CatchUpDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly archive: Pick<Archive, 'list' | 'merge'>;
  readonly others: () => readonly HistoryService[];
  /** Hears of each fetched moment, also of those that this manager has. */
  readonly onMoment: (moment: HistoryMoment) => void;
}

export class CatchUp implements Startable {
  private readonly dependencies: CatchUpDependencies;
  private readonly stopping = new AbortController();
  /** Files that were merged, with their digests. They are not fetched again while they stay the same. */
  private merged: ReadonlySet<string> = new Set();
  private running: Promise<void> | undefined;

  constructor(dependencies: CatchUpDependencies) {
    this.dependencies = dependencies;
  }

  async start(): Promise<void> {
    this.running = this.run();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.running;
  }

  /** Asks each other manager once. Never rejects. */
  async pass(): Promise<void> {
    const { others, log } = this.dependencies;
    const merged = new Set<string>();
    for (const other of others()) {
      await this.fetchFrom(other, merged).catch((error: unknown) =>
        log.debug({ error: errorMessage(error) }, 'cannot fetch the history of a manager'),
      );
    }
    this.merged = merged;
  }

  private async run(): Promise<void> {
    const { clock } = this.dependencies;
    const { signal } = this.stopping;
    const pauses = new BackOff(PAUSES);
    while (!signal.aborted) {
      await this.pass();
      const now = clock.now();
      const settledAt = startOfStep(now - SETTLE_MS, SLOT_MS) + SLOT_MS + SETTLE_MS;
      await clock.sleep(Math.min(pauses.next(), settledAt - now), signal).catch(() => undefined);
    }
  }

  private async fetchFrom(other: HistoryService, merged: Set<string>): Promise<void> {
    const { clock, archive, onMoment } = this.dependencies;
    const context = { peer: { kind: 'local' }, signal: this.stopping.signal } as const;
    const theirs = await other.list(context);
    const own = new Map((await archive.list()).map(({ name, digest }) => [name, digest]));
    for (const { name, digest } of theirs) {
      const version = `${name} ${digest}`;
      if (own.get(name) !== digest && !this.merged.has(version)) {
        const text = Buffer.from(await other.read(name, context)).toString('utf8');
        const entries = await inSlices(
          clock,
          mapped(readLines(text), (entry) => entry),
        );
        await archive.merge(entries);
        for (const entry of entries) {
          if (!isFigure(entry)) {
            onMoment(entry);
          }
        }
      }
      merged.add(version);
    }
  }
}
