// What the scheduler says when an operator asks it. The leader writes the sentences, so all clients show the same words.
import type { Id } from '../model/meta.ts';
import type { ServiceSpec } from '../model/service.ts';

export interface TaskExplanation {
  readonly taskId: Id;
  readonly state: 'waiting' | 'placed' | 'ended';
  readonly summary: string;
  /** The task's own node first, then the nodes that could take it, then those with the fewest reasons against them. */
  readonly nodes: readonly NodeVerdict[];
  /** How many more nodes a large cluster has than `nodes` shows. */
  readonly omittedNodes: number;
}

export interface NodeVerdict {
  readonly nodeId: Id;
  readonly hostname: string;
  readonly verdict: 'chosen' | 'possible' | 'refused';
  /** Each continues the node's name, for example `is drained`. */
  readonly reasons: readonly string[];
}

/** What a change of a service would do to its tasks. */
export interface Forecast {
  /** The nodes that have tasks of the service, before or after. */
  readonly nodes: readonly NodeForecast[];
  /** Tasks that would find no node. */
  readonly waiting: number;
  /** The error that they would have in `service ps`. */
  readonly obstacle: string;
  /**
   * `passing`: the wait ends by itself. `data`: they wait for their data. `no-room`: other tasks hold the resources or
   * ports of a node. Absent if no task waits, and from a leader before 1.2.0.
   */
  readonly obstacleKind?: 'passing' | 'data' | 'no-room' | 'no-node';
  readonly refusals: readonly NodeVerdict[];
  readonly omittedRefusals: number;
  readonly notes: readonly string[];
}

export interface NodeForecast {
  readonly nodeId: Id;
  readonly hostname: string;
  readonly before: number;
  readonly stopped: number;
  readonly started: number;
}

export interface DryRun extends Forecast {
  /** As it would be stored. */
  readonly spec: ServiceSpec;
  readonly warnings: readonly string[];
  /** The real call is refused while this service of the same stack serves the database. `obstacle` says so. */
  readonly rival?: string;
  /** Those without `replaced` are among the warnings too. */
  readonly leftData?: readonly LeftData[];
}

/** Data with files that the service would leave behind. */
export interface LeftData {
  readonly text: string;
  /** If not empty, the text holds only if the service takes the place of this other one. */
  readonly replaced: string;
}
