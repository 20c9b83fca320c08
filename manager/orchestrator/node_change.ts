// Tells which changes of a node can change where tasks should run. Other changes, such as times and messages, wake no loop.
import type { Node } from '../../shared/model/node.ts';
import { same } from '../../shared/model/same.ts';

/** True when state, address, role, drain, spec or description differ. */
export function matters(before: Node, after: Node): boolean {
  return (
    before.status.state !== after.status.state ||
    before.status.address !== after.status.address ||
    before.drainDeadline !== after.drainDeadline ||
    before.role !== after.role ||
    !same(before.spec, after.spec) ||
    !same(before.description, after.description)
  );
}
