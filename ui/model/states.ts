// Judges nodes, services and tasks: one word and one tone each. Pure.
import { partOf } from '../../shared/api/domain_list.ts';
import { lastFailures } from '../../shared/api/last_failures.ts';
import { isNodeFaulty, type JudgedTask, serviceFaults } from '../../shared/api/faults.ts';
import type { NodeSummary, ServiceSummary, TaskSummary } from '../../shared/api/overview.ts';
import { type Cluster, groupBy } from './cluster.ts';

export interface Health {
  readonly tone: 'good' | 'busy' | 'bad' | 'idle';
  readonly word: string;
  /** Why it is bad. */
  readonly reason?: string;
}

const ENDED = new Set(['complete', 'shutdown', 'failed', 'rejected', 'remove', 'orphaned']);

export function hasEnded(task: TaskSummary): boolean {
  return ENDED.has(task.State);
}

export function hasFailed(task: TaskSummary): boolean {
  return task.State === 'failed' || task.State === 'rejected';
}

/** The tasks of jobs are wanted until they are complete. */
export function isWanted(task: TaskSummary): boolean {
  return !hasEnded(task) && (task.DesiredState === 'complete' || !ENDED.has(task.DesiredState));
}

/** Without the tasks that have ended, or that were given up before they had a node. */
export function present(tasks: readonly TaskSummary[] = []): readonly TaskSummary[] {
  return tasks.filter((task) => (task.NodeID === '' ? isWanted(task) : !hasEnded(task)));
}

/** The last tasks of the replicas that have none now, as between two tries of a crash loop. */
export function unreplaced(cluster: Cluster, service: ServiceSummary): readonly TaskSummary[] {
  const isShort = !isJob(service) && service.Running < service.Wanted;
  return lastFailures((isShort && cluster.tasksByService.get(service.ID)) || [], judged);
}

function judged(task: TaskSummary): JudgedTask {
  return {
    place: String(task.Slot || task.NodeID),
    state: task.State,
    desiredState: task.DesiredState,
    at: task.Since,
    error: task.Error ?? '',
    isBlocked: task.Blocked === true,
    waitsForData: task.WaitsForData === true,
  };
}

export function unreplacedByNode(cluster: Cluster): ReadonlyMap<string, readonly TaskSummary[]> {
  const tasks = [...cluster.services.values()].flatMap((service) => unreplaced(cluster, service));
  return groupBy(tasks, ({ NodeID }) => NodeID);
}

export function isLost(node: NodeSummary | undefined): boolean {
  return node?.LostSince !== undefined;
}

export function nodeHealth(node: NodeSummary): Health {
  const isUnreachable = isLost(node) && node.Role !== 'worker';
  if (isNodeFaulty({ state: node.State, availability: node.Availability, isUnreachable })) {
    return { tone: 'bad', word: isLost(node) && node.State !== 'down' ? 'unreachable' : node.State };
  }
  if (node.State !== 'ready') {
    return { tone: 'idle', word: node.State };
  }
  if (node.Availability !== 'active') {
    return { tone: 'idle', word: node.Availability === 'drain' ? 'drained' : 'paused' };
  }
  return { tone: 'good', word: node.State };
}

export function taskHealth(task: TaskSummary, node: NodeSummary | undefined): Health {
  if (hasEnded(task)) {
    return { tone: hasFailed(task) ? 'bad' : 'idle', word: task.State };
  }
  if (task.WaitsForData) {
    return { tone: 'bad', word: 'waiting' };
  }
  if (node?.State === 'down') {
    return { tone: 'bad', word: 'lost' };
  }
  if (task.Unhealthy) {
    return { tone: 'bad', word: 'unhealthy' };
  }
  if (!isWanted(task)) {
    return { tone: 'idle', word: 'stopping' };
  }
  if (task.State === 'running') {
    return task.Unready ? { tone: 'busy', word: 'not ready' } : { tone: 'good', word: 'running' };
  }
  if (task.State === 'new' || task.State === 'pending') {
    return { tone: task.Error === undefined || task.Blocked ? 'busy' : 'bad', word: 'waiting' };
  }
  return { tone: 'busy', word: task.DesiredState === 'ready' ? 'restarting' : 'starting' };
}

/** The tasks that answer requests, and in which a shell can run. */
export function serving(cluster: Cluster, serviceId: string): readonly TaskSummary[] {
  return (cluster.tasksByService.get(serviceId) ?? []).filter(
    (task) => taskHealth(task, cluster.nodes.get(task.NodeID)).tone === 'good',
  );
}

export function isJob(service: ServiceSummary): boolean {
  return service.Mode.endsWith('-job');
}

/** Undefined unless an update runs or has stopped. */
export function updateHealth({ Update }: ServiceSummary): Health | undefined {
  switch (Update?.State) {
    case 'updating':
      return { tone: 'busy', word: 'updating' };
    case 'rollback_started':
      return { tone: 'busy', word: 'rolling back' };
    case 'paused':
      return { tone: 'bad', word: 'update stopped', reason: Update.Message };
    case 'rollback_paused':
      return { tone: 'bad', word: 'rollback stopped', reason: Update.Message };
    default:
      return undefined;
  }
}

export function serviceHealth(cluster: Cluster, service: ServiceSummary, now: number): Health {
  const { ID, Wanted, MayEnd = false, Stopped, Update } = service;
  if (Stopped) {
    return { tone: 'idle', word: 'stopped' };
  }
  const tasks = cluster.tasksByService.get(ID) ?? [];
  const update = Update && { state: Update.State, message: Update.Message };
  const [fault] = serviceFaults(
    { isJob: isJob(service), wanted: Wanted, mayEnd: MayEnd, update },
    tasks.map(judged),
    now,
  );
  return fault === undefined
    ? (updateHealth(service) ?? replicaHealth(service, tasks))
    : { tone: 'bad', word: fault.kind, reason: fault.reason };
}

function replicaHealth(service: ServiceSummary, tasks: readonly TaskSummary[]): Health {
  if (!isJob(service) && service.Running >= service.Wanted) {
    return service.Wanted === 0 ? { tone: 'idle', word: 'stopped' } : { tone: 'good', word: 'running' };
  }
  if (!tasks.some(isWanted)) {
    const [last] = lastEnds(tasks);
    return { tone: 'idle', word: last?.State === 'complete' ? 'complete' : 'idle' };
  }
  return { tone: 'busy', word: isJob(service) ? 'working' : 'starting' };
}

/** Newest first. */
export function lastEnds(tasks: readonly TaskSummary[]): readonly TaskSummary[] {
  return tasks.filter(hasEnded).sort((a, b) => b.Since - a.Since);
}

/** The fault of an entry node belongs to that node. */
export function hasDomainFault({ domains }: Cluster, { ID }: ServiceSummary): boolean {
  const own = domains.Faults.length === 0 ? [] : domains.Domains.filter(({ ServiceID }) => ServiceID === ID);
  return partOf(domains, own).Faults.some(({ Nodes }) => Nodes.length === 0);
}
