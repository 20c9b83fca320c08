// The figures and the timeline of 14 days, as one part of a manager. docs/monitoring.md describes them.
import type { HistoryQuery, HistoryRange } from '../../../shared/api/history.ts';
import { TIMELINE_SPAN_MS } from '../../../shared/api/overview.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { Timeline } from '../overview/timeline.ts';
import { Archive, type ArchiveOptions } from './archive.ts';
import { CatchUp, type CatchUpDependencies } from './catch_up.ts';
import { isFigure, readLines } from './lines.ts';
import { readRange } from './range.ts';
import { Recorder, type RecorderDependencies } from './recorder.ts';

export interface HistoryDependencies
  extends Omit<RecorderDependencies, 'archive'>,
    Pick<CatchUpDependencies, 'others'> {
  readonly timeline: Pick<Timeline, 'add' | 'onRecord'>;
}

export class History implements Startable {
  /** Serves the other managers. */
  readonly archive: Archive;
  private readonly dependencies: HistoryDependencies;
  private readonly recorder: Recorder;
  private readonly catchUp: CatchUp;

  constructor(dependencies: HistoryDependencies, options: ArchiveOptions) {
    this.dependencies = dependencies;
    const { clock, timeline } = dependencies;
    const archive = new Archive(dependencies, options);
    this.archive = archive;
    this.recorder = new Recorder({ ...dependencies, archive });
    this.catchUp = new CatchUp({
      ...dependencies,
      archive,
      onMoment: (moment) => {
        if (moment.Time > clock.now() - TIMELINE_SPAN_MS) {
          timeline.add(moment);
        }
      },
    });
    timeline.onRecord((moment) => this.recorder.keep(moment));
  }

  /** Never rejects, because a manager works without its history. */
  async start(): Promise<void> {
    await this.refillTimeline().catch((error: unknown) =>
      this.dependencies.log.warn({ error: errorMessage(error) }, 'cannot read the history of events'),
    );
    await this.recorder.start();
    await this.catchUp.start();
  }

  async stop(): Promise<void> {
    await Promise.all([this.catchUp.stop(), this.recorder.stop()]);
  }

  readRange(query: HistoryQuery, { signal }: CallContext): Promise<HistoryRange> {
    return readRange({ ...this.dependencies, archive: this.archive, recorder: this.recorder }, query, signal);
  }

  /** Raft's log has only what happened since its last snapshot. */
  private async refillTimeline(): Promise<void> {
    const { clock, timeline } = this.dependencies;
    const now = clock.now();
    for await (const text of this.archive.texts('moments', now - TIMELINE_SPAN_MS, now + 1)) {
      for (const entry of readLines(text)) {
        if (!isFigure(entry)) {
          timeline.add(entry);
        }
      }
    }
  }
}
