// Ends a drain in order: when the node is empty or the deadline has passed, its availability becomes `drain`. That stops the
// tasks of global services, those whose data is there, and whatever else is left. `moves.ts` does the work before.
import type { Id } from '../../../shared/model/meta.ts';
import { isDraining } from '../../../shared/model/move.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Task } from '../../../shared/model/task.ts';
import { activeMoves, changedMove } from '../../operations/move_records.ts';
import type { ReadView, StoreChange } from '../../store/api.ts';
import type { DueWork } from '../../store/loops/due_loop.ts';
import { isStopped } from '../plan/instance.ts';
import type { LoopDependencies } from './loop_dependencies.ts';
import { surroundings } from '../plan/silence.ts';

/** The node after its drain; undefined while the drain goes on, or when there is none. Pure. */
function drained(node: Node, view: ReadView, now: number): Node | undefined {
  const { drainDeadline, ...rest } = node;
  if (drainDeadline === undefined) {
    return undefined;
  }
  if (!isDraining(node)) {
    return rest;
  }
  const { ties } = surroundings(view, now);
  const sendsData = activeMoves(view).some(({ move }) => move.from.nodeId === node.id);
  const isAwaited = (task: Task) =>
    (task.jobIteration !== undefined || (task.slot > 0 && !ties(task)?.hasHome)) &&
    !isStopped(task, () => node);
  return now < drainDeadline && (sendsData || view.tasksByNode(node.id).some(isAwaited))
    ? undefined
    : { ...rest, spec: { ...node.spec, availability: 'drain' } };
}

export class Drains implements DueWork {
  private readonly dependencies: LoopDependencies;

  constructor(dependencies: LoopDependencies) {
    this.dependencies = dependencies;
  }

  all(): readonly Id[] {
    return [...this.dependencies.store.view.all('node')].flatMap(({ id }) => this.ifDraining(id));
  }

  affectedBy(change: StoreChange): readonly Id[] {
    if (change.table === 'task') {
      return this.ifDraining(change.object.nodeId);
    }
    const operation = changedMove(change);
    if (operation !== undefined) {
      return this.ifDraining(operation.move.from.nodeId);
    }
    return change.table === 'node' ? this.ifDraining(change.object.id) : [];
  }

  async handle(id: Id): Promise<number | undefined> {
    const { store } = this.dependencies;
    const decide = (view: ReadView, now: number) => {
      const node = view.get('node', id);
      return node && drained(node, view, now);
    };
    if (decide(store.view, store.now()) !== undefined) {
      await store.update((tx) => {
        const node = decide(tx, tx.now);
        if (node !== undefined) {
          tx.update('node', node);
        }
      });
    }
    return store.view.get('node', id)?.drainDeadline;
  }

  private ifDraining(id: Id): readonly Id[] {
    return this.dependencies.store.view.get('node', id)?.drainDeadline === undefined ? [] : [id];
  }
}
