// Decides how long the cluster counts on a task whose node is down. Such a node may only be cut off, and its task may still
// write. A task without data is given up at once. Pure.
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { type Tie, type TieLookup, tieOf } from '../../data/homes/claims.ts';
import type { ReadView } from '../../store/api.ts';
import { isUnassigned, mustLeave, type NodeLookup } from './instance.ts';

/** The only writer of shared storage is replaced when its node has been down so long, ms. It is Swarm's time. */
const SHARED_SILENCE_MS = 15_000;
export const NEVER = Number.POSITIVE_INFINITY;

export interface Surroundings {
  readonly nodes: NodeLookup;
  readonly ties: TieLookup;
  readonly now: number;
}

export function surroundings(view: ReadView, now: number): Surroundings {
  return { nodes: (id) => view.get('node', id), ties: (task) => tieOf(view, task), now };
}

/** When the task counts as lost if nothing changes, epoch ms. */
export function lostAtMs(task: Task, { nodes, ties }: Surroundings): number {
  const node = nodes(task.nodeId);
  if (task.nodeId === '' || !mustLeave(node)) {
    return NEVER;
  }
  const tie = isUnassigned(task) ? undefined : ties(task);
  if (tie === undefined || node === undefined || node.spec.availability === 'drain') {
    return 0;
  }
  return tie.hasHome ? NEVER : sharedUntilMs(tie, node);
}

export function isLost(task: Task, around: Surroundings): boolean {
  return lostAtMs(task, around) <= around.now;
}

/**
 * Until when a task that was told to stop keeps its successor from their data, epoch ms.
 * @param nodeId of the successor; empty while it has none
 */
export function holdsDataUntilMs(task: Task, nodeId: Id, { nodes, ties }: Surroundings): number {
  const node = isTerminal(task.status.state) || isUnassigned(task) ? undefined : nodes(task.nodeId);
  const tie = node && ties(task);
  if (node === undefined || tie === undefined || tie.mayOverlap) {
    return 0;
  }
  return tie.hasHome && (nodeId === '' || nodeId === node.id) ? NEVER : sharedUntilMs(tie, node);
}

/** The last change of a node that is down is when it went down, or later. */
function sharedUntilMs({ isExclusive, hasHome }: Tie, { status, meta }: Node): number {
  if (isExclusive) {
    return NEVER;
  }
  return status.state === 'down' && !hasHome ? meta.updatedAt + SHARED_SILENCE_MS : 0;
}
