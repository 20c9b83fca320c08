// Holds tasks back until the services that they depend on are ready, and until the cluster allows their privileges. Knows
// which tasks to try again after a change.
import { policyProblem } from '../../shared/container/host_access.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Task } from '../../shared/model/task.ts';
import { containerSpecOf } from '../../shared/model/task_spec.ts';
import { providerWait } from '../start_order/providers.ts';
import { type OrderWait, taskWait } from '../start_order/waits.ts';
import type { ReadView, StoreChange } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';
import { waitingKey } from './waiting.ts';

/** Stands for the cluster's policy among the names of services. No service has this name. */
const POLICY = '';

/** The first thing that keeps the task waiting. @param uptimeMs of this manager */
export function holdOf(task: Task, view: ReadView, now: number, uptimeMs = Infinity): OrderWait | undefined {
  const cluster = clusterOf(view);
  // The control API never checked an automatic rollback, or a spec that an earlier release stored.
  const denial = policyProblem(containerSpecOf(task), cluster?.spec.labels);
  if (denial !== undefined) {
    return { names: [POLICY], reason: `waiting because ${denial}` };
  }
  return taskWait(view, task, now, uptimeMs) ?? providerWait(view, task, now);
}

export class StartOrder {
  /** The held groups of each service, by the lower-case names of the services whose change may free them. */
  private readonly held = new Map<string, Map<Id, Set<string>>>();

  /** Why these tasks of one group must wait; undefined when they need not. */
  hold(tasks: readonly Task[], view: ReadView, now: number, uptimeMs?: number): OrderWait | undefined {
    const [first] = tasks;
    const hold = first && holdOf(first, view, now, uptimeMs);
    if (first === undefined || hold === undefined) {
      return undefined;
    }
    for (const name of hold.names.map((each) => each.toLowerCase())) {
      const services = this.held.get(name) ?? new Map<Id, Set<string>>();
      services.set(
        first.serviceId,
        (services.get(first.serviceId) ?? new Set<string>()).add(waitingKey(first)),
      );
      this.held.set(name, services);
    }
    return hold;
  }

  /** The keys of the groups to try again after the change. */
  freedBy(change: StoreChange): readonly string[] {
    if (change.table === 'node' && change.action === 'update' && change.previous.status.state === 'down') {
      // The tasks with data on this node serve again, without a change of their own.
      return [...this.held.values()].flatMap((services) =>
        [...services.values()].flatMap((keys) => [...keys]),
      );
    }
    const name = this.held.size === 0 ? undefined : nameOf(change)?.toLowerCase();
    if (name === undefined) {
      return [];
    }
    const freed = [...(this.held.get(name)?.values() ?? [])];
    this.held.delete(name);
    // A service that changes or goes may not wait any more.
    for (const [key, services] of change.table === 'service' ? this.held : []) {
      freed.push(services.get(change.object.id) ?? new Set());
      services.delete(change.object.id);
      if (services.size === 0) {
        this.held.delete(key);
      }
    }
    return freed.flatMap((groups) => [...groups]);
  }
}

function nameOf(change: StoreChange): string | undefined {
  switch (change.table) {
    case 'service':
      return change.object.spec.name;
    case 'task':
      return change.object.serviceName;
    case 'cluster':
      return POLICY;
    default:
      return undefined;
  }
}
