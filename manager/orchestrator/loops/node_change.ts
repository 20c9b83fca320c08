// Tells which changes of a node can change where tasks should run. Other changes, such as times and messages, wake no loop.
import type { Node } from '../../../shared/model/node.ts';
import { same } from '../../../shared/model/same.ts';
import { isNodeGone } from '../plan/instance.ts';

/** True when state, address, role, drain, spec or description differ. */
export function matters(before: Node, after: Node): boolean {
  return before.status.state !== after.status.state || mattersToReplicas(before, after);
}

/**
 * Only a service with a task on each node waits for `ready`. The others need no new plans after an election, when every
 * node becomes `unknown` and then `ready` again.
 */
export function mattersToReplicas(before: Node, after: Node): boolean {
  return (
    isNodeGone(before) !== isNodeGone(after) ||
    before.status.address !== after.status.address ||
    before.drainDeadline !== after.drainDeadline ||
    before.role !== after.role ||
    !same(before.spec, after.spec) ||
    !same(before.description, after.description)
  );
}
