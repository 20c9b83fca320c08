// Judges nodes, services and tasks: one word and one tone each. Pure.
import { lastFailures } from '../../cli/task/last_failures.ts';
import type { NodeSummary, ServiceSummary, TaskSummary } from '../../shared/overview_json.ts';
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
  return lastFailures((isShort && cluster.tasksByService.get(service.ID)) || [], (task) => ({
    place: String(task.Slot || task.NodeID),
    state: task.State,
    desiredState: task.DesiredState,
    at: task.Since,
  }));
}

export function unreplacedByNode(cluster: Cluster): ReadonlyMap<string, readonly TaskSummary[]> {
  const tasks = [...cluster.services.values()].flatMap((service) => unreplaced(cluster, service));
  return groupBy(tasks, ({ NodeID }) => NodeID);
}

export function isLost(node: NodeSummary | undefined): boolean {
  return node?.LostSince !== undefined;
}

export function nodeHealth(node: NodeSummary): Health {
  if (isLost(node)) {
    return { tone: 'bad', word: node.State === 'down' ? 'down' : 'unreachable' };
  }
  if (node.Availability !== 'active') {
    return { tone: 'idle', word: node.Availability === 'drain' ? 'drained' : 'paused' };
  }
  return { tone: node.State === 'ready' ? 'good' : 'busy', word: node.State };
}

export function taskHealth(task: TaskSummary, node: NodeSummary | undefined): Health {
  if (hasEnded(task)) {
    return { tone: hasFailed(task) ? 'bad' : 'idle', word: task.State };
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
    return { tone: task.Error === undefined ? 'busy' : 'bad', word: 'waiting' };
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

export function serviceHealth(cluster: Cluster, service: ServiceSummary): Health {
  return updateHealth(service) ?? replicaHealth(service, cluster.tasksByService.get(service.ID) ?? []);
}

function replicaHealth(service: ServiceSummary, tasks: readonly TaskSummary[]): Health {
  if (!isJob(service) && service.Running >= service.Wanted) {
    return service.Wanted === 0 ? { tone: 'idle', word: 'stopped' } : { tone: 'good', word: 'running' };
  }
  const wanted = tasks.filter(isWanted);
  const obstacle = wanted.find((task) => task.State !== 'running' && task.Error !== undefined)?.Error;
  if (obstacle !== undefined) {
    return { tone: 'bad', word: 'waiting', reason: obstacle };
  }
  // An old failure says nothing about a place where a task runs now.
  const placeOf = (task: TaskSummary) => task.Slot || task.NodeID;
  const filled = new Set(wanted.filter((task) => task.State === 'running').map(placeOf));
  const [last] = lastEnds(tasks.filter((task) => !filled.has(placeOf(task))));
  if (last !== undefined && hasFailed(last)) {
    return { tone: 'bad', word: 'failing', reason: last.Error ?? 'a task failed' };
  }
  if (wanted.length === 0) {
    return { tone: 'idle', word: last?.State === 'complete' ? 'complete' : 'idle' };
  }
  return { tone: 'busy', word: isJob(service) ? 'working' : 'starting' };
}

/** Newest first. */
export function lastEnds(tasks: readonly TaskSummary[]): readonly TaskSummary[] {
  return tasks.filter(hasEnded).sort((a, b) => b.Since - a.Since);
}
