// What the scheduler says when an operator asks it. The leader writes the sentences, so all clients show the same words.
import type { Id } from '../model/meta.ts';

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
