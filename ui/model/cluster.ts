// The page's picture of the cluster, built from the lines of the overview. What a line does not touch keeps its identity, so
// the page draws only what changed. Pure.
import { type DomainList, NO_DOMAINS } from '../../shared/api/domain_list.ts';
import { naturalOrder } from '../../shared/formats/units.ts';
import {
  MAX_MOMENTS_OF_KIND,
  type Moment,
  type NetworkSummary,
  type NodeSummary,
  type OverviewLine,
  type ServiceSummary,
  type TaskSummary,
} from '../../shared/api/overview.ts';

type ById<T> = ReadonlyMap<string, T>;

export interface Cluster {
  readonly hasLeader: boolean;
  readonly nodes: ById<NodeSummary>;
  readonly services: ById<ServiceSummary>;
  readonly networks: ById<NetworkSummary>;
  readonly domains: DomainList;
  readonly tasks: ById<TaskSummary>;
  /** Tasks without a node are under the empty id. */
  readonly tasksByNode: ById<readonly TaskSummary[]>;
  readonly tasksByService: ById<readonly TaskSummary[]>;
  /** Of services. */
  readonly names: ById<string>;
  /** Newest first. */
  readonly moments: readonly Moment[];
}

const NONE = new Map<string, never>();
export const NO_CLUSTER: Cluster = {
  hasLeader: true,
  nodes: NONE,
  services: NONE,
  networks: NONE,
  domains: NO_DOMAINS,
  tasks: NONE,
  tasksByNode: NONE,
  tasksByService: NONE,
  names: NONE,
  moments: [],
};

export function applyLine(before: Cluster, line: OverviewLine): Cluster {
  const { Removed, Tasks } = line;
  const services = patched(before.services, line.Services, Removed);
  const replaced = new Set(
    [...Removed, ...Tasks.map(({ ID }) => ID)].flatMap((id) => before.tasks.get(id) ?? []),
  );
  return {
    hasLeader: line.HasLeader,
    nodes: patched(before.nodes, line.Nodes, Removed),
    services,
    networks: patched(before.networks, line.Networks, Removed),
    domains: line.Domains ?? before.domains,
    tasks: patched(before.tasks, Tasks, Removed),
    tasksByNode: regrouped(before.tasksByNode, 'NodeID', replaced, Tasks),
    tasksByService: regrouped(before.tasksByService, 'ServiceID', replaced, Tasks),
    names: namesOf(services, before.names),
    moments: withMoments(before.moments, line.Moments),
  };
}

function patched<T extends { readonly ID: string }>(
  before: ById<T>,
  changed: readonly T[],
  removed: readonly string[],
): ById<T> {
  if (changed.length === 0 && !removed.some((id) => before.has(id))) {
    return before;
  }
  const after = new Map(before);
  for (const object of changed) {
    after.set(object.ID, object);
  }
  for (const id of removed) {
    after.delete(id);
  }
  return after;
}

function regrouped(
  before: ById<readonly TaskSummary[]>,
  key: 'NodeID' | 'ServiceID',
  replaced: ReadonlySet<TaskSummary>,
  added: readonly TaskSummary[],
): ById<readonly TaskSummary[]> {
  const touched = new Set([...replaced, ...added].map((task) => task[key]));
  const additions = groupBy(added, (task) => task[key]);
  const after = new Map(before);
  for (const id of touched) {
    const group = [
      ...(before.get(id) ?? []).filter((task) => !replaced.has(task)),
      ...(additions.get(id) ?? []),
    ];
    if (group.length === 0) {
      after.delete(id);
    } else {
      after.set(id, group);
    }
  }
  return after;
}

/** The same map until a service is new, so that a change of one service does not draw all boxes again. */
function namesOf(services: ById<ServiceSummary>, before: ById<string>): ById<string> {
  const hasAll = [...services.keys()].every((id) => before.has(id));
  return hasAll ? before : new Map([...services].map(([id, { Name }]) => [id, Name]));
}

function withMoments(before: readonly Moment[], added: readonly Moment[]): readonly Moment[] {
  const counts = { service: 0, task: 0, node: 0, leader: 0, alert: 0 };
  return added.length === 0
    ? before
    : [...added.toReversed(), ...before]
        .sort((a, b) => b.Time - a.Time)
        .filter(({ Kind }) => counts[Kind]++ < MAX_MOMENTS_OF_KIND);
}

export function byName<T extends { readonly Name: string }>(objects: Iterable<T>): readonly T[] {
  return [...objects].sort((a, b) => naturalOrder(a.Name, b.Name));
}

export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K): ReadonlyMap<K, readonly T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item)) ?? [];
    group.push(item);
    groups.set(keyOf(item), group);
  }
  return groups;
}

/** The first item of each key, and how many items have that key. */
export function folded<T>(
  items: readonly T[],
  keyOf: (item: T) => unknown,
): readonly (T & { readonly Count: number })[] {
  return [...groupBy(items, keyOf).values()].map((group) => ({ ...(group[0] as T), Count: group.length }));
}

export function sum<T>(items: Iterable<T>, amountOf: (item: T) => number | undefined): number {
  return [...items].reduce((total, item) => total + (amountOf(item) ?? 0), 0);
}

export function taskName(
  names: ById<string>,
  { ServiceID, Slot }: Pick<TaskSummary, 'ServiceID' | 'Slot'>,
): string {
  const name = names.get(ServiceID) ?? 'removed service';
  return Slot === 0 ? name : `${name}.${Slot}`;
}

export function inOrder(names: ById<string>, tasks: readonly TaskSummary[]): readonly TaskSummary[] {
  return tasks.toSorted((a, b) =>
    a.ServiceID === b.ServiceID
      ? a.Slot - b.Slot || naturalOrder(a.ID, b.ID)
      : naturalOrder(taskName(names, a), taskName(names, b)),
  );
}
