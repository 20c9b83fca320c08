// A move gives a healthy replica another node. A drain asks for the moves off a node, and a rebalance lists moves one by one.
// This file has the rules that say how a service's replicas may move.
import { DEFAULT_ORDER_LABEL, followsCompose } from '../api/stack_labels.ts';
import { managerUpgradeProblem } from './features.ts';
import type { Node } from './node.ts';
import type { Service, ServiceSpec, UpdateOrder } from './service.ts';
import type { Rebalance } from './service_progress.ts';

/** `auto` rebalances the service when a node has joined or returned. */
export const REBALANCE_LABEL = 'skein.rebalance';

/** A node is paused while it is drained in order, so that it gets no tasks and loses none unasked. */
export function isDraining(node: Node | undefined): boolean {
  return node?.drainDeadline !== undefined && node.spec.availability === 'pause';
}

export function runningRebalance({ rebalance }: Service): Rebalance | undefined {
  return rebalance?.endedAt === undefined ? rebalance : undefined;
}

/** The order of the service's updates. Without one, a replica starts first unless two of it could write the same files. */
export function moveOrder({ update, task, labels }: ServiceSpec): UpdateOrder {
  const writes = task.container.mounts.some(({ type, readOnly }) => type !== 'tmpfs' && !readOnly);
  const asked = labels[DEFAULT_ORDER_LABEL] === 'true' ? undefined : update?.order;
  return asked ?? (writes ? 'stop-first' : 'start-first');
}

/** Why the service's tasks never move; undefined when they may. */
export function immobility({ mode, task, labels }: ServiceSpec): string | undefined {
  if (mode.kind !== 'replicated') {
    return `its mode is ${mode.kind}`;
  }
  return task.restart?.condition === 'none' && !followsCompose({ labels })
    ? 'its restart condition is none'
    : undefined;
}

/** Only managers must know moves, so that a worker can be drained for its upgrade. */
export function movesProblem(nodes: Iterable<Node>, what: string): string | undefined {
  return managerUpgradeProblem(nodes, 'moves', what);
}
