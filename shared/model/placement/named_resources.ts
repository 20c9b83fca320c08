// Generic resources with names, such as the ids of graphics cards. A service asks for some by name or number, and each of its tasks
// gets names that no other task of the node holds. Pure.
import { countKind, reservationsOf, wantedNames } from './resource_math.ts';
import type { GenericResource } from './resources.ts';
import { isTerminal, type Task } from '../task.ts';
import { taskSpecOf } from '../task_spec.ts';

type Resources = readonly GenericResource[];

/** How many the task reserves, by kind. */
function askedBy(task: Task): readonly (readonly [kind: string, count: number])[] {
  const asked = reservationsOf(taskSpecOf(task));
  return [...new Set(asked.generic.map(({ kind }) => kind))].map((kind) => [kind, countKind(asked, kind)]);
}

function named(resources: Resources | undefined, kind: string): Resources {
  return resources?.filter((one) => one.kind === kind && typeof one.value === 'string') ?? [];
}

function has(resources: Resources, { kind, value }: GenericResource): boolean {
  return resources.some((one) => one.kind === kind && one.value === value);
}

/** True when the node has names for a kind that the task reserves, and the task holds too few of them. */
export function lacksNames(task: Task, offered: Resources): boolean {
  return askedBy(task).some(
    ([kind, count]) => named(offered, kind).length > 0 && named(task.namedResources, kind).length < count,
  );
}

/** True when the task holds a name that its node no longer has. */
export function hasLostNames({ namedResources = [] }: Task, offered: Resources): boolean {
  return namedResources.some((one) => !has(offered, one));
}

/** @param neighbours the tasks of the node. Each holds its names until it has ended. */
export function chooseNames(task: Task, offered: Resources, neighbours: readonly Task[]): Resources {
  const held = neighbours.flatMap(({ status, namedResources = [] }) =>
    isTerminal(status.state) ? [] : namedResources,
  );
  const free = offered.filter((one) => !has(held, one));
  const wanted = wantedNames(reservationsOf(taskSpecOf(task)));
  const others = free.filter((one) => !has(wanted, one));
  // No other name stands in for a wanted one that is taken. The node then rejects the task.
  return askedBy(task).flatMap(([kind, count]) => [
    ...named(wanted, kind).filter((one) => has(free, one)),
    ...named(others, kind).slice(0, count - named(wanted, kind).length),
  ]);
}

/** For each kind that the task reserves: its names, or else its number. */
export function assignedResources(task: Task): Resources {
  return askedBy(task).flatMap(([kind, value]) => {
    const names = named(task.namedResources, kind);
    return names.length > 0 ? names : [{ kind, value }];
  });
}

/** Docker tells a task its resources this way. */
export function resourceVariables(task: Task): readonly string[] {
  return askedBy(task).map(([kind, count]) => {
    const names = named(task.namedResources, kind).map(({ value }) => value);
    return `DOCKER_RESOURCE_${kind.toUpperCase()}=${names.join(',') || count}`;
  });
}
