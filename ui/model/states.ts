// The states of nodes, services and tasks: one word and one tone each. Only the leader says which node or service has a
// fault, so that comes as an argument. Pure.
import { lastFailures, type TaskFacts } from '../../shared/api/last_failures.ts';
import type { NodeSummary, ServiceSummary, TaskSummary } from '../../shared/api/overview.ts';
import { type Cluster, groupBy } from './cluster.ts';

export interface Health {
  readonly tone: 'good' | 'busy' | 'warn' | 'bad' | 'idle';
  readonly word: string;
  /** Why an update has stopped. */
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
  return lastFailures((isShort && cluster.tasksByService.get(service.ID)) || [], factsOf);
}

function factsOf(task: TaskSummary): TaskFacts {
  return {
    place: String(task.Slot || task.NodeID),
    state: task.State,
    desiredState: task.DesiredState,
    at: task.Since,
  };
}

export function unreplacedByNode(cluster: Cluster): ReadonlyMap<string, readonly TaskSummary[]> {
  const tasks = [...cluster.services.values()].flatMap((service) => unreplaced(cluster, service));
  return groupBy(tasks, ({ NodeID }) => NodeID);
}

export function isLost(node: NodeSummary | undefined): boolean {
  return node?.LostSince !== undefined;
}

export function nodeHealth(node: NodeSummary, fault: Health | undefined): Health {
  const state = nodeState(node);
  if (fault === undefined) {
    return state;
  }
  return state.tone === 'good' ? fault : { tone: fault.tone, word: state.word };
}

function nodeState(node: NodeSummary): Health {
  if (isLost(node) && node.State !== 'down') {
    return { tone: 'busy', word: 'unreachable' };
  }
  if (node.State !== 'ready') {
    return { tone: node.Availability === 'drain' ? 'idle' : 'busy', word: node.State };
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
      return { tone: 'warn', word: 'update stopped', reason: Update.Message };
    case 'rollback_paused':
      return { tone: 'warn', word: 'rollback stopped', reason: Update.Message };
    default:
      return undefined;
  }
}

export function serviceHealth(cluster: Cluster, service: ServiceSummary, fault: Health | undefined): Health {
  if (fault !== undefined) {
    return fault;
  }
  if (service.Stopped) {
    return { tone: 'idle', word: 'stopped' };
  }
  return updateHealth(service) ?? replicaHealth(service, cluster.tasksByService.get(service.ID) ?? []);
}

/** A task that runs has the colour of its service's fault, so a site that is down has no green box. */
export function boxHealth(
  task: TaskSummary,
  node: NodeSummary | undefined,
  fault: Health | undefined,
): Health {
  const own = taskHealth(task, node);
  if (fault === undefined || own.tone === 'bad' || own.tone === 'idle') {
    return own;
  }
  return own.tone === 'good' ? fault : { tone: fault.tone, word: own.word };
}

function replicaHealth(service: ServiceSummary, tasks: readonly TaskSummary[]): Health {
  if (!isJob(service) && service.Running >= service.Wanted) {
    return service.Wanted === 0 ? { tone: 'idle', word: 'stopped' } : { tone: 'good', word: 'running' };
  }
  if (!tasks.some(isWanted)) {
    const [last] = lastEnds(tasks);
    return { tone: 'idle', word: last?.State ?? 'idle' };
  }
  return { tone: 'busy', word: isJob(service) ? 'working' : 'starting' };
}

/** Newest first. */
export function lastEnds(tasks: readonly TaskSummary[]): readonly TaskSummary[] {
  return tasks.filter(hasEnded).sort((a, b) => b.Since - a.Since);
}
