// How many replicas a service should have. Its tasks cannot tell, because a replica in a crash loop has none between two tries.
import { isStoppedByUser } from '../api/stack_labels.ts';
import type { Node } from './node.ts';
import { suitsTask } from './placement/processor.ts';
import type { Service } from './service.ts';

/** Jobs have no replicas. A paused node may keep a task of a global service, but gets none. */
export function wantedReplicas({ spec }: Service, nodes: Iterable<Node>): number {
  const { mode, task } = spec;
  if (isStoppedByUser(spec)) {
    return 0;
  }
  if (mode.kind !== 'global') {
    return mode.kind === 'replicated' ? mode.replicas : 0;
  }
  return [...nodes].filter(
    (node) => node.status.state === 'ready' && node.spec.availability === 'active' && suitsTask(task, node),
  ).length;
}
