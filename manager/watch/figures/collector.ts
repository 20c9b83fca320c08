// Collects the figures of all nodes at the leader, in rounds. Only a reader starts a round, and all readers share it.
// Each manager's history is such a reader. The collector never writes to the store.
import { AsyncQueue } from '../../../shared/async/queue.ts';
import { endsWithin } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import { FIGURES_PERIOD_MS, type MetricProbe, type NodeFigures } from '../../../shared/model/figures.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { FigureReportService, FigureRequest, FigureService } from '../../../shared/protocol/figures.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { Store } from '../../store/api.ts';
import { checkedReport } from './checked_report.ts';
import { notAMember, notLeader, notRequested } from './errors.ts';

/** Somewhat less than a period, so that a reader who returns once a period always gets new figures. */
const ROUND_SHARED_MS = FIGURES_PERIOD_MS - 500;
/** How long a round waits for slow nodes. Their reports count in the next one. */
const ANSWER_WAIT_MS = 3_000;
/** Older figures are left out: their node has missed two rounds. */
const FIGURES_MAX_AGE_MS = 2 * FIGURES_PERIOD_MS;
/** Nodes that are asked at once. Their reports arrive together, and must not delay the leader's other work. */
const NODES_PER_BATCH = 20;
const BATCH_PAUSE_MS = 10;

export interface FigureCollectorDependencies {
  readonly store: Pick<Store, 'view'>;
  readonly clock: Clock;
  /** What a node is to read from the metrics endpoints of its tasks. */
  readonly probes: (nodeId: Id) => readonly MetricProbe[];
}

/** The stream of one node. */
interface Reporter {
  readonly nodeId: Id;
  readonly requests: AsyncQueue<FigureRequest>;
  /** The request that the node has not answered yet. */
  pending?: (FigureRequest & { readonly answered: () => void }) | undefined;
  latest?: { readonly figures: NodeFigures; readonly receivedAt: number };
}

/** Runs while this manager leads. It can be started again. */
export class FigureCollector implements FigureReportService, FigureService, Startable {
  private readonly dependencies: FigureCollectorDependencies;
  private readonly reporters = new Map<Id, Reporter>();
  private round: { readonly startedAt: number; readonly done: Promise<void> } | undefined;
  private isLeader = false;

  constructor(dependencies: FigureCollectorDependencies) {
    this.dependencies = dependencies;
  }

  async start(): Promise<void> {
    this.isLeader = true;
  }

  async stop(): Promise<void> {
    this.isLeader = false;
    this.round = undefined;
    for (const { requests } of this.reporters.values()) {
      requests.fail(notLeader());
    }
    this.reporters.clear();
  }

  /** The figures of all nodes that report. @throws SkeinError `not-leader` */
  async collect(): Promise<readonly NodeFigures[]> {
    const { clock, store } = this.dependencies;
    const now = clock.monotonic();
    if (this.round === undefined || now - this.round.startedAt >= ROUND_SHARED_MS) {
      this.round = { startedAt: now, done: this.ask([...this.reporters.values()]) };
    }
    await this.round.done;
    // Nodes that connected after the round began.
    await this.ask([...this.reporters.values()].filter(({ latest }) => latest === undefined));
    this.requireLeader();
    return [...this.reporters.values()].flatMap(({ nodeId, latest }) => {
      const isReady = store.view.get('node', nodeId)?.status.state === 'ready';
      return isReady && latest !== undefined && now - latest.receivedAt < FIGURES_MAX_AGE_MS
        ? [latest.figures]
        : [];
    });
  }

  async *read(): AsyncGenerator<NodeFigures, void, undefined> {
    yield* await this.collect();
  }

  async *report(
    reports: AsyncIterable<NodeFigures>,
    { peer, signal }: CallContext,
  ): AsyncGenerator<FigureRequest, void, undefined> {
    this.requireLeader();
    signal.throwIfAborted();
    if (peer.kind !== 'node' || this.dependencies.store.view.get('node', peer.nodeId) === undefined) {
      throw notAMember();
    }
    const { nodeId } = peer;
    const reporter: Reporter = { nodeId, requests: new AsyncQueue(1) };
    const end = (): void => reporter.requests.close();
    this.reporters.get(nodeId)?.requests.close();
    this.reporters.set(nodeId, reporter);
    signal.addEventListener('abort', end, { once: true });
    this.receive(reporter, reports).then(end, (error: unknown) => reporter.requests.fail(error));
    try {
      yield* reporter.requests;
    } finally {
      signal.removeEventListener('abort', end);
      reporter.pending?.answered();
      if (this.reporters.get(nodeId) === reporter) {
        this.reporters.delete(nodeId);
      }
    }
  }

  private requireLeader(): void {
    if (!this.isLeader) {
      throw notLeader();
    }
  }

  /** Skips nodes that still owe a report, so figures never pile up under load. */
  private async ask(reporters: readonly Reporter[]): Promise<void> {
    if (reporters.length === 0) {
      return;
    }
    const { clock, probes } = this.dependencies;
    const answers: Promise<void>[] = [];
    for (const reporter of reporters) {
      if (reporter.pending !== undefined) {
        continue;
      }
      const request = { probes: probes(reporter.nodeId) };
      answers.push(
        new Promise((answered) => {
          reporter.pending = { ...request, answered };
        }),
      );
      reporter.requests.push(request);
      if (answers.length % NODES_PER_BATCH === 0) {
        await clock.sleep(BATCH_PAUSE_MS);
      }
    }
    await endsWithin(clock, ANSWER_WAIT_MS, Promise.all(answers));
  }

  private async receive(reporter: Reporter, reports: AsyncIterable<NodeFigures>): Promise<void> {
    const { clock, store } = this.dependencies;
    for await (const report of reports) {
      const { nodeId, pending } = reporter;
      if (pending === undefined) {
        throw notRequested();
      }
      reporter.latest = {
        figures: checkedReport(store.view, nodeId, pending.probes, report),
        receivedAt: clock.monotonic(),
      };
      reporter.pending = undefined;
      pending.answered();
    }
  }
}
