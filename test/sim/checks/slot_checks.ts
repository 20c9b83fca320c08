// Checks two rules of a slot. First: a slot has one running container, or two during a start-first update. This
// counts the containers on the machines, and asks the store for reasons to have more. Second: a start-first update
// stops no serving task before its successor has proved itself.
import { isNodeGone, mustLeave } from '../../../manager/orchestrator/plan/instance.ts';
import { stopLimitMs } from '../../../manager/orchestrator/plan/restart.ts';
import type { ReadView, StoreEvent } from '../../../manager/store/api.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { isUnhealthy, type Task } from '../../../shared/model/task.ts';
import { dataUses } from '../../../shared/task_data.ts';
import { Violation, type World } from '../world.ts';
import { moveOrder } from '../../../shared/model/move.ts';
import { isJob } from '../../../shared/model/job.ts';
import type { Service } from '../../../shared/model/service.ts';

type CommitEvent = StoreEvent & { readonly kind: 'commit' };

export class SlotChecks {
  private readonly world: World;
  private view: ReadView | undefined;
  /** The time of the newest commit. */
  private time = 0;
  /**
   * Tasks whose node was down or removed at some time. The managers do not wait for their end, and they may run
   * when the node returns.
   */
  private readonly givenUp = new Set<Id>();

  constructor(world: World) {
    this.world = world;
  }

  /** Call this once for each commit, with the first store that has it. */
  follow(view: ReadView, { commit }: CommitEvent): void {
    this.view = view;
    this.time = commit.time;
    // Transactions share an entry. A successor may lose its node in a later one than the handover.
    const orphaned = commit.changes.flatMap((change) =>
      change.table === 'task' && change.action === 'update' && change.object.status.state === 'orphaned'
        ? [change.previous]
        : [],
    );
    for (const [index, change] of commit.changes.entries()) {
      if (change.table === 'node' && isNodeGone(view.get('node', change.object.id))) {
        for (const { id } of view.tasksByNode(change.object.id)) {
          this.givenUp.add(id);
        }
      }
      if (
        change.table === 'task' &&
        change.action === 'update' &&
        isStopped(change.previous, change.object) &&
        !hadToLeave(change.object, commit.changes.slice(index))
      ) {
        this.checkSuccessor(view, change.object, commit.time, orphaned);
      }
    }
  }

  /** @param orphaned tasks as they were before this commit orphaned them */
  private checkSuccessor(view: ReadView, task: Task, now: number, orphaned: readonly Task[]): void {
    const service = view.get('service', task.serviceId);
    const place = view
      .tasksBySlot(task.serviceId, task.slot || task.nodeId)
      .filter((other) => isSamePlace(task, other));
    // The only writer of data stops first, whatever its service says.
    if (
      service === undefined ||
      !startsFirst(service) ||
      dataUses(task).length > 0 ||
      mustLeave(view.get('node', task.nodeId))
    ) {
      return;
    }
    const { monitorMs = 0 } = service.spec.update ?? {};
    // An older task needs no proof. It stays when a second update replaces the first one's new task.
    const lost = orphaned.filter(({ id }) => id !== task.id && place.some((other) => other.id === id));
    const follows = [...place, ...lost].some(
      (other) =>
        serves(other) &&
        (other.specVersion === task.specVersion ||
          other.meta.createdAt < task.meta.createdAt ||
          now >= other.meta.updatedAt + monitorMs),
    );
    if (!follows) {
      const others = place.map(({ id, status }) => `${id.slice(0, 6)} ${status.state}`).join(', ');
      const what = `${task.id.slice(0, 6)} of slot ${task.slot} of ${task.serviceName} is stopped beside ${others}`;
      this.world.violate(new Violation('old-task-serves', what));
    }
  }

  /** @param running the running tasks of all machines, including this one */
  started(task: Task, running: readonly Task[]): void {
    const service = this.view?.get('service', task.serviceId);
    if (service === undefined || this.time - task.meta.createdAt >= stopLimitMs(task)) {
      return;
    }
    const together = running.filter((other) => isSamePlace(task, other) && this.isAwaited(other));
    const most = startsFirst(service) ? 2 : 1;
    if (together.length > most) {
      const who = together.map(({ id, nodeId }) => `${id.slice(0, 6)} on ${nodeId}`).join(', ');
      const what = `slot ${task.slot} of ${task.serviceName} has ${together.length} containers: ${who}`;
      this.world.violate(new Violation('one-container-a-slot', what));
    }
  }

  /** True when the managers wait for the task's end. */
  private isAwaited({ id, nodeId }: Task): boolean {
    return !this.givenUp.has(id) && !isNodeGone(this.view?.get('node', nodeId));
  }
}

/** The services without an update config are only moved here, never updated. */
export function startsFirst({ spec }: Service): boolean {
  return !isJob(spec.mode) && moveOrder(spec) === 'start-first';
}

/** A node may come back later in the entry that stops its task. Its next change shows how it was until then. */
function hadToLeave({ nodeId }: Task, later: CommitEvent['commit']['changes']): boolean {
  const next = later.find(({ table, object }) => table === 'node' && object.id === nodeId);
  return next?.table === 'node' && next.action === 'update' && mustLeave(next.previous);
}

/** True for a serving task that is now told to end. */
function isStopped(before: Task, after: Task): boolean {
  return serves(before) && after.desiredState === 'shutdown';
}

function serves({ status, desiredState }: Task): boolean {
  return desiredState === 'running' && status.state === 'running' && !isUnhealthy(status);
}

function isSamePlace(task: Task, other: Task): boolean {
  const same = task.serviceId === other.serviceId && task.slot === other.slot;
  return same && (task.slot > 0 || task.nodeId === other.nodeId);
}
