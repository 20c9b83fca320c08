// Checks three rules of data, from the containers on the machines and without the records of homes. First: no stateful task
// starts away from where its data was last written, unless a person named the node or removed the old one. Second: no slot
// has two writers of one copy. Third: when a move is committed, the target has every write, and nobody writes the source.
import type { Commit } from '../../../manager/store/api.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Task } from '../../../shared/model/task.ts';
import { taskSpecOf } from '../../../shared/model/task_spec.ts';
import { dataUses } from '../../../shared/task_data.ts';
import { Violation, type World } from '../world.ts';
import type { DataMove } from '../../../shared/model/volumes/data_move.ts';
import type { Machine } from '../machine/executor.ts';

interface Whereabouts {
  /** Where the data was last written, and the nodes that a person has named since. */
  readonly nodeIds: readonly Id[];
  /** When the newest task with a constraint was made. */
  readonly since: number;
}

export class HomeChecks {
  /** Starts that found data from before. */
  readonly counts = { homecomings: 0 };
  moved = 0;
  machineOf: (nodeId: Id) => Machine | undefined = () => undefined;
  private readonly world: World;
  private readonly data = new Map<string, Whereabouts>();
  private readonly removed = new Set<Id>();

  constructor(world: World) {
    this.world = world;
  }

  /** Call this once for each commit. */
  follow({ changes }: Commit): void {
    for (const change of changes) {
      if (change.table === 'node' && change.action === 'remove') {
        this.removed.add(change.object.id);
      } else if (
        change.table === 'task' &&
        change.action === 'update' &&
        change.previous.nodeId !== change.object.nodeId
      ) {
        this.noteAssigned(change.object);
      } else if (
        change.table === 'volume' &&
        change.action === 'update' &&
        change.object.move?.phase === 'done' &&
        change.previous.move?.phase !== 'done'
      ) {
        this.checkMove(change.object.move);
      }
    }
  }

  /** @param running the running tasks of all machines, including this one */
  started(task: Task, running: readonly Task[]): void {
    for (const { name } of dataUses(task)) {
      this.checkPlace(task, name);
      const writers = running.filter(
        (other) =>
          other.nodeId === task.nodeId && other.serviceName === task.serviceName && other.slot === task.slot,
      );
      if (writers.length > 1) {
        this.world.violate(
          new Violation('one-writer', `${writers.map((one) => one.name).join(' and ')} write ${name}`),
        );
      }
    }
  }

  private checkMove({ names, from, to }: DataMove): void {
    const [source, target] = [this.machineOf(from.nodeId), this.machineOf(to.nodeId)];
    for (const name of names) {
      if (source && target && (source.writes(name) || source.read(name) !== target.read(name))) {
        this.world.violate(
          new Violation('moves-whole', `${name} on ${to.nodeId} lacks writes of ${from.nodeId}`),
        );
      }
      this.data.set(name, { nodeIds: [to.nodeId], since: 0 });
      this.moved += 1;
    }
  }

  private noteAssigned(task: Task): void {
    for (const { name } of isPinned(task) ? dataUses(task) : []) {
      const { nodeIds = [] } = this.data.get(name) ?? {};
      // Before its first write, the data may still begin anywhere.
      this.data.set(name, {
        nodeIds: nodeIds.length === 0 ? [] : [...nodeIds, task.nodeId],
        since: task.meta.createdAt,
      });
    }
  }

  private checkPlace(task: Task, name: string): void {
    const { nodeIds = [], since = 0 } = this.data.get(name) ?? {};
    // A node that is cut off may start a task that a person has given up meanwhile.
    if (this.removed.has(task.nodeId) || task.meta.createdAt < since || isPinned(task)) {
      return;
    }
    if (nodeIds.includes(task.nodeId)) {
      this.counts.homecomings += 1;
    } else if (nodeIds.length > 0 && nodeIds.every((id) => !this.removed.has(id))) {
      const what = `${task.name} starts on ${task.nodeId}, but ${name} is on ${nodeIds.join(' or ')}`;
      this.world.violate(new Violation('starts-at-home', what));
    }
    this.data.set(name, { nodeIds: [task.nodeId], since });
  }
}

function isPinned(task: Task): boolean {
  return (taskSpecOf(task).placement?.constraints.length ?? 0) > 0;
}
