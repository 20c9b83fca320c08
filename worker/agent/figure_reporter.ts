// Answers the leader's requests for figures while a session lasts. Knows nothing of how they are measured.
import { BackOff } from '../../shared/async/back_off.ts';
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { AsyncQueue } from '../../shared/async/queue.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { NodeFigures } from '../../shared/model/figures.ts';
import type { FigureReportService, FigureRequest } from '../../shared/protocol/figures.ts';

/** Pauses before a broken stream is opened again. */
const RETRY = { firstMs: 1_000, lastMs: 30_000 };

export interface FigureReporterDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly dial: (address: string) => FigureReportService;
  readonly measure: (request: FigureRequest, signal: AbortSignal) => Promise<NodeFigures>;
}

export class FigureReporter {
  private readonly dependencies: FigureReporterDependencies;

  constructor(dependencies: FigureReporterDependencies) {
    this.dependencies = dependencies;
  }

  /** Serves the leader at this address until aborted. Never rejects. */
  async serve(address: string, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.dependencies;
    const backOff = new BackOff(RETRY);
    while (!signal.aborted) {
      try {
        await this.answer(address, signal);
      } catch (error) {
        // A leader of a release before 1.0.0 takes no figures.
        if (signal.aborted || (error instanceof SkeinError && error.code === 'method-not-served')) {
          return;
        }
        log.debug({ error: errorMessage(error) }, 'the stream of figures broke');
      }
      await clock.sleep(backOff.next(), signal).catch(() => undefined);
    }
  }

  private async answer(address: string, session: AbortSignal): Promise<void> {
    const { dial, measure } = this.dependencies;
    const reports = new AsyncQueue<NodeFigures>(1);
    const over = new ChildAbort(session);
    try {
      for await (const request of dial(address).report(reports, {
        peer: { kind: 'local' },
        signal: over.signal,
      })) {
        reports.push(await measure(request, over.signal));
      }
    } finally {
      reports.close();
      over.abort();
    }
  }
}
