// Writes this manager's own history: it samples the figures, and takes the moments of its timeline. Every manager records, so
// an election or a dead leader leaves no hole. A failure to record is logged, and harms nothing else.
import type { HistoryMoment } from '../../../shared/api/history.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Logger } from '../../../shared/log.ts';
import type { NodeFigures } from '../../../shared/model/figures.ts';
import type { FigureService } from '../../../shared/protocol/figures.ts';
import type { Store } from '../../store/api.ts';
import type { Archive } from './archive.ts';
import { type Entry, type Figure, keyOf } from './lines.ts';
import { joined, pointsOf, SLOT_MS, samplePeriodMs, startOfStep } from './points.ts';

/** Less than the shortest period. Without a leader the sample is left out. */
const SAMPLE_LIMIT_MS = 8_000;
/** The moments of this time are written together. Raft's log brings them again after a crash. */
const GATHER_MS = 2_000;
/** Of each kind. More than this do not fit into the file of their hour. */
const MAX_UNWRITTEN_MOMENTS = 2_000;
/** A timer may fire a little early, and must not count twice. */
const EARLY_MS = 100;

export interface RecorderDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly store: Pick<Store, 'view'>;
  readonly archive: Pick<Archive, 'append' | 'merge'>;
  /** Of the leader, whichever release it runs. */
  readonly figures: FigureService;
}

export class Recorder implements Startable {
  private readonly dependencies: RecorderDependencies;
  private readonly stopping = new AbortController();
  /** The points of the present slot, by series. */
  private readonly open = new Map<string, Figure>();
  private slot = 0;
  private readonly moments = new Map<string, Map<string, HistoryMoment>>();
  private gathering: Timer | undefined;
  private sampling: Promise<void> | undefined;
  private writing: Promise<void> = Promise.resolve();
  private isFailing = false;

  constructor(dependencies: RecorderDependencies) {
    this.dependencies = dependencies;
  }

  async start(): Promise<void> {
    this.sampling = this.sampleUntilStopped();
  }

  /** Writes what it has, so a restart loses no sample. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await this.sampling;
    this.closeSlot();
    await this.flush();
  }

  keep(moment: HistoryMoment): void {
    if (this.stopping.signal.aborted) {
      return;
    }
    const ofKind = this.moments.getOrInsert(moment.Kind, new Map());
    if (ofKind.size < MAX_UNWRITTEN_MOMENTS) {
      ofKind.set(keyOf(moment), moment);
    }
    this.gathering ??= this.dependencies.clock.after(GATHER_MS, () => void this.flush());
  }

  /** Resolves when the archive has all but the present slot. Never rejects. */
  flush(): Promise<void> {
    this.gathering?.cancel();
    this.gathering = undefined;
    const moments = [...this.moments.values()].flatMap((ofKind) => [...ofKind.values()]);
    this.moments.clear();
    // A manager that starts replays its log, and so makes these moments again.
    this.write('merge', moments);
    return this.writing;
  }

  /** The point of the present slot, which the archive does not have yet. */
  openPoint(series: string): Figure | undefined {
    return this.open.get(series);
  }

  private async sampleUntilStopped(): Promise<void> {
    const { clock, log, store } = this.dependencies;
    const { signal } = this.stopping;
    while (!signal.aborted) {
      const periodMs = samplePeriodMs(store.view);
      const now = clock.now();
      const dueAt = startOfStep(now + EARLY_MS, periodMs) + periodMs;
      try {
        await clock.sleep(dueAt - now, signal);
        await this.sample();
      } catch (error) {
        log.debug({ error: errorMessage(error) }, 'the history gets no sample');
      }
    }
  }

  private async sample(): Promise<void> {
    const { clock, store, figures } = this.dependencies;
    const slot = startOfStep(clock.now() + EARLY_MS, SLOT_MS);
    if (slot !== this.slot) {
      this.closeSlot();
      this.slot = slot;
    }
    const nodes: NodeFigures[] = [];
    await withTimeLimit({ clock, limitMs: SAMPLE_LIMIT_MS, signal: this.stopping.signal }, async (signal) => {
      for await (const node of figures.read({ peer: { kind: 'local' }, signal })) {
        nodes.push(node);
      }
    });
    for (const point of pointsOf(store.view, nodes, slot)) {
      this.open.set(point.Of, joined(this.open.get(point.Of), point));
    }
  }

  /** After a restart a slot gets a second line. Readers join the two. */
  private closeSlot(): void {
    this.write('append', [...this.open.values()]);
    this.open.clear();
  }

  private write(how: 'append' | 'merge', entries: readonly Entry[]): void {
    if (entries.length === 0) {
      return;
    }
    const { archive, log } = this.dependencies;
    this.writing = this.writing.then(async () => {
      try {
        await archive[how](entries);
        this.isFailing = false;
      } catch (error) {
        if (!this.isFailing) {
          log.warn({ error: errorMessage(error) }, 'cannot write the history of figures and events');
        }
        this.isFailing = true;
      }
    });
  }
}
