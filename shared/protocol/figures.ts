// How figures reach the leader and its readers. They have a stream of their own, so that they never wait in a
// session's queues. A leader of a release before 1.0.0 refuses the stream, and the session goes on without it.
import type { MetricProbe, NodeFigures } from '../model/figures.ts';
import type { CallContext } from './peer.ts';

export interface FigureRequest {
  readonly probes: readonly MetricProbe[];
}

/** Served by the leader, for agents. */
export interface FigureReportService {
  /** The node answers each request with one report. It gets no further request until then. */
  report(reports: AsyncIterable<NodeFigures>, context: CallContext): AsyncIterable<FigureRequest>;
}

/** Served by the leader, for operators. */
export interface FigureService {
  /** The latest figures of each node that reports. Ends after the last node. */
  read(context: CallContext): AsyncIterable<NodeFigures>;
}

/** Served by every manager, for its own daemon. */
export interface ManagerMetricsService {
  /** In Prometheus's text format. */
  read(context: CallContext): Promise<string>;
}
