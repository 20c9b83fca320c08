// The dispatcher's writes about nodes: ready, down, unknown to a new leader, leaving. It also orphans the tasks of nodes
// that were down for a day.
import type { Id } from '../../shared/model/meta.ts';
import { managerUpgradeProblem } from '../../shared/model/features.ts';
import {
  MAX_CLOSED_PORTS,
  type Node,
  type NodeDescription,
  type NodeProxy,
} from '../../shared/model/node.ts';
import { same } from '../../shared/model/same.ts';
import type { Task } from '../../shared/model/task.ts';
import { beginningOf } from '../../shared/text.ts';
import { tieOf } from '../data/homes/claims.ts';
import { isOnNode } from '../data/homes/records.ts';
import type { ReadView, Store, WriteTransaction } from '../store/api.ts';
import { firstBatch, inBatches, nodeWeight, taskWeight } from '../store/commit/weight.ts';
import { managersKnowDomains } from '../store/routes.ts';
import { nodeRemoved } from './errors.ts';

export interface ReadyNode {
  readonly description: NodeDescription;
  readonly vtepAddress: string;
  readonly address: string;
}

/** What a node reports about itself during a session. */
export type Facts = Partial<Pick<Node, 'description' | 'encryption'>> & {
  readonly proxy?: NodeProxy | 'off';
};

/** Characters of each text about a proxy. */
const MAX_PROXY_TEXT = 1_024;

/**
 * Marks the node as ready. It always makes a commit, even without a change, because the session's versions start from it.
 * @param twinHosts take the node's session from each other
 * @throws SkeinError `node-removed` when the node is not a member any more
 */
export async function writeReady(
  store: Store,
  nodeId: Id,
  ready: ReadyNode,
  twinHosts?: readonly string[],
): Promise<void> {
  await store.update((tx) => {
    const node = tx.get('node', nodeId);
    if (node === undefined) {
      throw nodeRemoved(nodeId);
    }
    const { description, vtepAddress, address } = ready;
    // Each session reports its proxy again, unless the node serves no domain any more.
    const { twins: _, ...single } = withProxy(tx, node, 'off');
    const hasTwins =
      twinHosts !== undefined && managerUpgradeProblem(tx.managers(), 'data-rules', '') === undefined;
    tx.update('node', {
      ...single,
      ...(hasTwins && { twins: { hosts: twinHosts, seenAt: tx.now } }),
      description,
      vtepAddress,
      status: { state: 'ready', message: '', address },
    });
  });
}

/** @param check throws when the facts are out of date. Called inside the transaction, which may run later. */
export async function writeFacts(store: Store, nodeId: Id, facts: Facts, check: () => void): Promise<void> {
  await store.update((tx) => {
    check();
    const node = tx.get('node', nodeId);
    if (node !== undefined) {
      const { proxy, ...others } = facts;
      write(tx, node, { ...(proxy ? withProxy(tx, node, proxy) : node), ...others });
    }
  });
}

function withProxy(view: ReadView, { proxy: _, ...node }: Node, proxy: NodeProxy | 'off'): Node {
  if (proxy === 'off' || !managersKnowDomains(view)) {
    return node;
  }
  const problem = beginningOf(proxy.problem, MAX_PROXY_TEXT);
  const thumbprint = beginningOf(proxy.thumbprint, MAX_PROXY_TEXT);
  const closedPorts = (proxy.closedPorts ?? [])
    .slice(0, MAX_CLOSED_PORTS)
    .filter(({ taskId }) => view.get('task', taskId));
  const keepsPorts =
    closedPorts.length > 0 && managerUpgradeProblem(view.managers(), 'domain-rules', '') === undefined;
  return { ...node, proxy: { problem, thumbprint, ...(keepsPorts && { closedPorts }) } };
}

/** Drains a node that will leave, so that its connections end in order. */
export async function writeLeaving(store: Store, nodeId: Id): Promise<void> {
  await store.update((tx) => {
    const node = tx.get('node', nodeId);
    if (node !== undefined) {
      write(tx, node, { ...node, spec: { ...node.spec, availability: 'drain' } });
    }
  });
}

/**
 * @param isLost called inside the transaction, because the node may have come back meanwhile
 * @param hasLeft it has said farewell. That is stored, because the node may be the leader itself
 */
export async function writeDown(
  store: Store,
  nodeId: Id,
  isLost: () => boolean,
  hasLeft: boolean,
): Promise<void> {
  await store.update((tx) => {
    const node = tx.get('node', nodeId);
    if (node !== undefined && isLost()) {
      const keepsFarewell = hasLeft && managerUpgradeProblem(tx.managers(), 'data-rules', '') === undefined;
      const status = { ...node.status, state: 'down', message: 'heartbeat failure' } as const;
      write(tx, node, { ...node, status: keepsFarewell ? { ...status, hasLeft } : status });
    }
  });
}

/**
 * Marks nodes that a new leader has not heard of yet. It hands all transactions to the store before it first waits, so a
 * later registration is also written later.
 */
export async function writeUnknown(store: Store, nodeIds: readonly Id[]): Promise<void> {
  const nodes = nodeIds.flatMap((nodeId) => store.view.get('node', nodeId) ?? []);
  const message = 'the leader changed: waiting for the node to register';
  const writes = Array.from(inBatches(nodes, nodeWeight), (part) =>
    store.update((tx) => {
      for (const { id } of part) {
        const node = tx.get('node', id);
        if (node?.status.state === 'ready') {
          write(tx, node, { ...node, status: { ...node.status, state: 'unknown', message } });
        }
      }
    }),
  );
  await Promise.all(writes);
}

/** Orphans the tasks of a node that is gone for good. */
export async function writeOrphans(store: Store, nodeId: Id, isGone: () => boolean): Promise<void> {
  let more = true;
  while (more) {
    more = await store.update((tx) => {
      const tasks = isGone() ? tx.tasksByNode(nodeId).filter((task) => isOrphan(tx, task)) : [];
      const batch = firstBatch(tasks, taskWeight);
      for (const task of batch) {
        const message = 'the node was down for too long';
        tx.update('task', {
          ...task,
          status: { ...task.status, state: 'orphaned', timestamp: tx.now, message },
        });
      }
      return tasks.length > batch.length;
    });
  }
}

/** A task that waits for its data waits however long it takes. */
function isOrphan(view: ReadView, task: Task): boolean {
  const tie = tieOf(view, task);
  return isOnNode(task) && !tie?.hasHome && !tie?.isExclusive;
}

function write(tx: WriteTransaction, before: Node, after: Node): void {
  if (!same(before, after)) {
    tx.update('node', after);
  }
}
