// Holds tasks back until the services that they depend on are ready, and knows which tasks to try again after a change.
import { type Dependency, dependenciesOf, isMet } from '../../shared/model/dependency.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Task } from '../../shared/model/task.ts';
import type { ReadView, StoreChange } from '../store/api.ts';

interface Hold extends Dependency {
  readonly reason: string;
}

/** The first dependency that keeps the task waiting. */
export function holdOf(task: Task, view: ReadView): Hold | undefined {
  const spec = view.get('service', task.serviceId)?.spec;
  for (const dependency of (spec && dependenciesOf(spec)) ?? []) {
    const [other] = dependency.names.flatMap((name) => view.byName('service', name));
    if (other === undefined) {
      return { ...dependency, reason: `waiting for ${dependency.names.at(-1)}: no such service` };
    }
    if (!isMet(dependency, other, view.tasksByService(other.id))) {
      return { ...dependency, reason: `waiting for ${other.spec.name} to be ${dependency.condition}` };
    }
  }
  return undefined;
}

export class StartOrder {
  /** Services whose tasks are held, by the lower-case names of the services whose change may free them. */
  private readonly held = new Map<string, Set<Id>>();

  /** Why these tasks of one service must wait; undefined when they need not. */
  hold(tasks: readonly Task[], view: ReadView): string | undefined {
    const [first] = tasks;
    const hold = first && holdOf(first, view);
    if (first === undefined || hold === undefined) {
      return undefined;
    }
    for (const name of hold.names.map((each) => each.toLowerCase())) {
      this.held.set(name, (this.held.get(name) ?? new Set()).add(first.serviceId));
    }
    return hold.reason;
  }

  /** The tasks to try again after the change. */
  freedBy(change: StoreChange, view: ReadView): readonly Task[] {
    if (this.held.size === 0 || (change.table !== 'service' && change.table !== 'task')) {
      return [];
    }
    const name = (
      change.table === 'service' ? change.object.spec.name : change.object.serviceName
    ).toLowerCase();
    const freed = new Set(this.held.get(name));
    this.held.delete(name);
    // A service that changes or goes may not wait any more.
    for (const [key, services] of change.table === 'service' ? this.held : []) {
      if (services.delete(change.object.id)) {
        freed.add(change.object.id);
      }
      if (services.size === 0) {
        this.held.delete(key);
      }
    }
    return [...freed].flatMap((id) => view.tasksByService(id));
  }
}
