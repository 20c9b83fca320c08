// Records what tasks use on every node. It follows the store's changes, so a placement never has to read all tasks.
import type { Sliced } from '../../shared/async/slices.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Node } from '../../shared/model/node.ts';
import { isTerminal, type Task, taskStateRank } from '../../shared/model/task.ts';
import type { Random } from '../../shared/random.ts';
import { FAILURE_MEMORY_MS, NodeEntry } from './node_entry.ts';
import { ServiceLoads } from './service_loads.ts';

const ASSIGNED = taskStateRank('assigned');
const RUNNING = taskStateRank('running');

export class NodeResources {
  private readonly entries = new Map<Id, NodeEntry>();
  private readonly random: Random;
  private loads = new ServiceLoads();
  private freedCount = 0;

  constructor(random: Random) {
    this.random = random;
  }

  /** Grows when a node changes or resources become free, so that waiting tasks are tried again. */
  get epoch(): number {
    return this.freedCount;
  }

  nodes(): Iterable<NodeEntry> {
    return this.entries.values();
  }

  get(nodeId: Id): NodeEntry | undefined {
    return this.entries.get(nodeId);
  }

  *copy(): Sliced<NodeResources> {
    const copy = new NodeResources(this.random);
    for (const [id, entry] of this.entries) {
      copy.entries.set(id, entry.copy(copy.loads));
      yield;
    }
    return copy;
  }

  /** Begins again with these nodes and no bookings. */
  reset(nodes: Iterable<Node>): void {
    this.entries.clear();
    this.loads = new ServiceLoads();
    for (const node of nodes) {
      this.putNode(node);
    }
  }

  putNode(node: Node): void {
    const entry = this.entries.get(node.id);
    if (entry === undefined) {
      this.entries.set(node.id, new NodeEntry(node, this.random.next(), this.loads));
    } else {
      entry.node = node;
    }
    this.freedCount += 1;
  }

  removeNode(nodeId: Id): void {
    const entry = this.entries.get(nodeId);
    for (const taskId of entry?.holders() ?? []) {
      entry?.release(taskId);
    }
    this.entries.delete(nodeId);
    this.freedCount += 1;
  }

  /** Takes a task as the store has it now. */
  noteTask(task: Task, now: number): void {
    const entry = task.nodeId === '' ? undefined : this.entries.get(task.nodeId);
    // A task for a plain container's addresses runs nothing, so it is no load.
    if (entry === undefined || task.work === 'address-claim') {
      return;
    }
    const { state } = task.status;
    if (isTerminal(state)) {
      this.release(task.id, task.nodeId);
      if ((state === 'failed' || state === 'rejected') && now - task.status.timestamp <= FAILURE_MEMORY_MS) {
        entry.recordFailure(task, Math.min(now, task.status.timestamp));
      }
    } else if (taskStateRank(state) >= ASSIGNED) {
      const wanted = taskStateRank(task.desiredState) <= RUNNING;
      entry.book(task, wanted);
      this.freedCount += wanted ? 0 : 1;
    }
  }

  /** The task holds nothing on the node any more. */
  release(taskId: Id, nodeId: Id): void {
    this.freedCount += this.entries.get(nodeId)?.release(taskId) === true ? 1 : 0;
  }

  /** Frees what the tasks hold on any node. */
  releaseAll(tasks: readonly Task[]): void {
    const ids = new Set(tasks.map(({ id }) => id));
    for (const [nodeId, entry] of this.entries) {
      for (const id of entry.holders()) {
        if (ids.has(id)) {
          this.release(id, nodeId);
        }
      }
    }
  }
}
