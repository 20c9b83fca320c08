// The calls on nodes: what an operator may change, and when a node may be removed. A changed role is carried out elsewhere.
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { type Node, type NodeCounts, type NodeSpec, nodeCounts } from '../../../shared/model/node.ts';
import { isTerminal } from '../../../shared/model/task.ts';
import type { ControlService, ListRequest, Page, Reference } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { releaseNode } from '../../data/homes/release.ts';
import type { WriteTransaction } from '../../store/api.ts';
import { neededFeature } from '../../store/newer_state.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { firstBatch, taskWeight } from '../../store/commit/weight.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import type { CallRunner } from '../call_runner.ts';
import { invalid, outOfSequence, precondition } from '../errors.ts';
import { compileFilters, type FilterRules, idRule, labelRule } from '../filters.ts';
import { checkLabels } from '../checks/names.ts';
import { checkDemotion, type RaftMembers } from '../quorum.ts';
import { resolve } from '../reference.ts';
import { joined, slicesOf } from '../pages.ts';

/** Each takes 38 bytes of the cluster's object. That must still fit into a log entry when its keys or roots change. */
const MAX_REVOKED = 38_000;

const FILTERS: FilterRules<Node> = {
  id: idRule,
  name: { test: (node, value) => (node.description?.hostname ?? '').startsWith(value) },
  label: labelRule((node) => node.description?.engine.labels ?? {}),
  'node.label': labelRule((node) => node.spec.labels),
  role: { test: (node, value) => node.spec.desiredRole === value, values: ['worker', 'manager'] },
  membership: { test: (node, value) => node.spec.membership === value, values: ['accepted', 'pending'] },
};

export class NodeCalls {
  private readonly calls: CallRunner;
  private readonly places: VolumePlaces;

  constructor(calls: CallRunner, places: VolumePlaces) {
    this.calls = calls;
    this.places = places;
  }

  async list(request: ListRequest & Page, context: CallContext): Promise<readonly Node[]> {
    const matches = compileFilters(request.filters, FILTERS);
    const nodes = await this.calls.read(context, () => this.calls.store.scan('node', request));
    return await joined(slicesOf(nodes, matches, request, this.calls.clock));
  }

  count(context: CallContext): Promise<NodeCounts> {
    return this.calls.read(context, (view) => nodeCounts(view.count('node'), view.managers()));
  }

  get(request: Reference, context: CallContext): Promise<Node> {
    return this.calls.read(context, (view) => resolve(view, 'node', request.ref));
  }

  async update(request: Parameters<ControlService['updateNode']>[0], context: CallContext): Promise<Node> {
    validateNodeSpec(request.spec);
    return this.calls.writeObject(context, 'node', (tx) => {
      const node = resolve(tx, 'node', request.ref);
      if (node.meta.version !== request.version) {
        throw outOfSequence('node', node.id);
      }
      if (node.spec.desiredRole === 'manager' && request.spec.desiredRole === 'worker') {
        checkDemotion(node, tx.managers(), this.calls.membership.status());
      }
      if (node.spec.desiredRole === 'worker' && request.spec.desiredRole === 'manager') {
        checkPromotion(tx, node);
      }
      const { drainDeadline: _, ...undrained } = node;
      tx.update('node', {
        ...(request.spec.availability === 'pause' ? node : undrained),
        spec: request.spec,
      });
      return node.id;
    });
  }

  async remove(request: Reference & { readonly force: boolean }, context: CallContext): Promise<void> {
    const id = await this.calls.write(context, (tx) => {
      const node = resolve(tx, 'node', request.ref);
      checkRemoval(node, request.force, tx.managers(), this.calls.membership.status());
      checkRoomToRevoke(tx);
      releaseNode({ tx, places: this.places }, node.id);
      forgetNode(tx, node);
      return node.id;
    });
    // A node may have more tasks than one transaction takes. The rest follows in further ones.
    const { view } = this.calls.store;
    for (let left = view.tasksByNode(id).length; left > 0; left -= 1) {
      if (!hasLiveTasks(view.tasksByNode(id))) {
        break;
      }
      await this.calls.write(context, (tx) => orphanTasks(tx, id));
    }
  }
}

function validateNodeSpec(spec: NodeSpec): void {
  if (!['worker', 'manager'].includes(spec.desiredRole)) {
    throw invalid(`invalid Role: "${spec.desiredRole}": use worker or manager`);
  }
  if (!['active', 'pause', 'drain'].includes(spec.availability)) {
    throw invalid(`invalid Availability: "${spec.availability}": use active, pause or drain`);
  }
  if (!['accepted', 'pending'].includes(spec.membership)) {
    throw invalid(`invalid Membership: "${spec.membership}": use accepted or pending`);
  }
  checkLabels(spec);
}

/** A node that has not described itself yet is checked when it joins raft. */
function checkPromotion(tx: WriteTransaction, node: Node): void {
  const needed = neededFeature(tx);
  const problem =
    needed && node.description && upgradeProblem([node], needed, 'the log of this cluster', 'manager');
  if (problem !== undefined) {
    throw precondition(problem);
  }
}

/**
 * Swarm's rules: a member of raft cannot be removed, and a node that is up only by force. One exception: a manager that does
 * not answer can be removed by force, if the others have a majority without it. Raft removes the member next.
 */
function checkRemoval(node: Node, force: boolean, nodes: Iterable<Node>, raft: RaftMembers): void {
  const member = raft.members.find(({ nodeId }) => nodeId === node.id);
  if (force && member !== undefined && !raft.active.includes(member.raftId)) {
    checkDemotion(node, nodes, raft);
    return;
  }
  if (member !== undefined || node.managerStatus !== undefined) {
    const dead = force ? '' : ', unless it is dead: then it can be removed by force';
    throw precondition(
      `node ${node.id} is a cluster manager and is a member of the raft cluster. It must be demoted to worker before removal${dead}`,
    );
  }
  if (!force && node.spec.desiredRole === 'manager') {
    throw precondition(`node ${node.id} is becoming a manager. It must be demoted to worker before removal`);
  }
  if (!force && node.status.state === 'ready') {
    throw precondition(
      `node ${node.id} is not down and can't be removed: let it leave the swarm first, or remove it by force`,
    );
  }
}

function checkRoomToRevoke(tx: WriteTransaction): void {
  const cluster = clusterOf(tx);
  const valid = cluster?.revoked.filter(({ expiresAt }) => expiresAt > tx.timeOfDay) ?? [];
  if (valid.length >= MAX_REVOKED) {
    const first = valid.reduce(
      (least, { expiresAt }) => Math.min(least, expiresAt),
      Number.POSITIVE_INFINITY,
    );
    throw precondition(
      `the cluster refuses the certificates of ${valid.length} removed nodes and has no room for more: try again after ${new Date(first).toISOString()}, when one expires. A shorter \`swarm update --cert-expiry\` keeps this list short`,
    );
  }
}

/** Refuses the node's certificate from now on, removes the node, and orphans as many of its tasks as fit. */
export function forgetNode(tx: WriteTransaction, node: Node): void {
  revoke(tx, node);
  tx.remove('node', node.id);
  orphanTasks(tx, node.id);
}

/** Refuses the certificate until it expires, and drops entries of expired ones. */
function revoke(tx: WriteTransaction, node: Node): void {
  for (const cluster of tx.all('cluster')) {
    const entry = {
      nodeId: node.id,
      expiresAt: expiryOf(node, tx.timeOfDay, cluster.spec.ca.nodeCertExpiryMs),
    };
    const others = cluster.revoked.filter(
      ({ nodeId, expiresAt }) => nodeId !== node.id && expiresAt > tx.timeOfDay,
    );
    tx.update('cluster', { ...cluster, revoked: [...others, entry] });
  }
}

/** If the stored expiry is unknown or old, the certificate may still live as long as one issued now. */
function expiryOf(node: Node, now: number, lifetimeMs: number): number {
  return Math.max(node.certificate.expiresAt, now + lifetimeMs);
}

/** Orphans as many of the node's tasks as one transaction takes. */
export function orphanTasks(tx: WriteTransaction, nodeId: Id): void {
  const live = tx.tasksByNode(nodeId).filter((task) => !isTerminal(task.status.state));
  for (const task of firstBatch(live, taskWeight)) {
    tx.update('task', {
      ...task,
      status: {
        ...task.status,
        state: 'orphaned',
        timestamp: tx.now,
        message: 'Task belonged to a node that has been deleted',
      },
    });
  }
}

export function hasLiveTasks(tasks: ReturnType<WriteTransaction['tasksByNode']>): boolean {
  return tasks.some((task) => !isTerminal(task.status.state));
}
