// The answer of `GET /skein/tasks/{id}/explain`: why a task waits, or why it is on its node. The leader writes the
// sentences, so that every client shows the same words. They may quote users' text, such as labels.

export interface TaskExplanation {
  readonly TaskID: string;
  /** `ended`: the task needs no node any more, and `Nodes` is empty. */
  readonly State: 'waiting' | 'placed' | 'ended';
  /** One sentence, for example `Waits because none of the 3 nodes can take it.` */
  readonly Summary: string;
  /** The task's own node first, then the nodes that could take it, then those with the fewest reasons against them. */
  readonly Nodes: readonly NodeVerdict[];
  /** How many more nodes a large cluster has than `Nodes` shows. */
  readonly OmittedNodes: number;
}

export interface NodeVerdict {
  readonly NodeID: string;
  readonly Hostname: string;
  readonly Verdict: 'chosen' | 'possible' | 'refused';
  /** Each continues the node's name, for example `is drained`. Never empty. */
  readonly Reasons: readonly string[];
}
