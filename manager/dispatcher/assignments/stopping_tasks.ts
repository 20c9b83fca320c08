// Tracks tasks that are being stopped. Each waits until every connected node of its networks has applied a view in which
// the task drains, and until all proxies have released it. Then its node may send the stop signal.
import { type Sliced, visited } from '../../../shared/async/slices.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { isPlaced } from '../views/task_endpoint.ts';

export interface DrainQuestions {
  /** True when the network's newest view has every change up to this version of the store. */
  readonly covers: (networkId: Id, storeVersion: number) => boolean;
  /** Version of the network's newest view; undefined when there is none to wait for. */
  readonly versionOf: (networkId: Id) => number | undefined;
  /** Lowest version applied by the connected nodes of the network; Infinity without any. */
  readonly lowestApplied: (networkId: Id) => number;
  /** True when no proxy sends the task requests or waits for its answers. */
  readonly isReleased: (taskId: Id) => boolean;
}

interface Drain {
  readonly nodeId: Id;
  /** A version of the store in which the task is being stopped. */
  readonly since: number;
  /** Networks that have not confirmed, with the version in which the task drains; undefined before that is built. */
  readonly needs: Map<Id, number | undefined>;
}

export class StoppingTasks {
  private readonly questions: DrainQuestions;
  private readonly waiting = new Map<Id, Drain>();
  /** Drained tasks that still run, with their nodes. A new session is told again. */
  private readonly drained = new Map<Id, Id>();
  private readonly drainedByNode = new Map<Id, Set<Id>>();

  constructor(questions: DrainQuestions) {
    this.questions = questions;
  }

  /** @param task as it is now; undefined when it was removed */
  follow(taskId: Id, task: Task | undefined, storeVersion: number): void {
    if (task === undefined || !isPlaced(task) || !isTerminal(task.desiredState)) {
      this.waiting.delete(taskId);
      this.forgetDrained(taskId);
    } else if (!this.waiting.has(taskId) && !this.drained.has(taskId)) {
      const overlays = task.networks.filter(({ addresses }) => addresses.length > 0);
      const needs = new Map(overlays.map(({ networkId }) => [networkId, undefined]));
      this.waiting.set(taskId, { nodeId: task.nodeId, since: storeVersion, needs });
    }
  }

  /** Returns the tasks that are drained now, by node. Commits may come in between, but no view may be built. */
  *settle(): Sliced<ReadonlyMap<Id, readonly Id[]>> {
    const done = new Map<Id, Id[]>();
    const lowest = new Map<Id, number>();
    yield* visited([...this.waiting.keys()], (taskId) => {
      const drain = this.waiting.get(taskId);
      if (drain !== undefined && this.isConfirmed(drain, lowest) && this.questions.isReleased(taskId)) {
        const { nodeId } = drain;
        this.waiting.delete(taskId);
        this.drained.set(taskId, nodeId);
        this.drainedByNode.set(nodeId, (this.drainedByNode.get(nodeId) ?? new Set()).add(taskId));
        done.getOrInsert(nodeId, []).push(taskId);
      }
    });
    return done;
  }

  get isWaiting(): boolean {
    return this.waiting.size > 0;
  }

  /** The drained tasks that a new session of the node must know. */
  drainedOn(nodeId: Id): readonly Id[] {
    return [...(this.drainedByNode.get(nodeId) ?? [])];
  }

  /** @param lowest keeps the answers of `lowestApplied` */
  private isConfirmed({ since, needs }: Drain, lowest: Map<Id, number>): boolean {
    for (const [networkId, noted] of needs) {
      if (noted === undefined && !this.questions.covers(networkId, since)) {
        continue;
      }
      const version = noted ?? this.questions.versionOf(networkId);
      const applied = lowest.get(networkId) ?? this.questions.lowestApplied(networkId);
      lowest.set(networkId, applied);
      if (version === undefined || applied >= version) {
        needs.delete(networkId);
      } else {
        needs.set(networkId, version);
      }
    }
    return needs.size === 0;
  }

  private forgetDrained(taskId: Id): void {
    const nodeId = this.drained.get(taskId);
    if (nodeId === undefined) {
      return;
    }
    this.drained.delete(taskId);
    const ofNode = this.drainedByNode.get(nodeId);
    if (ofNode?.delete(taskId) === true && ofNode.size === 0) {
      this.drainedByNode.delete(nodeId);
    }
  }
}
