// Looks at the services that a rollout waits for, and remembers what the store forgets: failures, and the age of a state.
import { dependenciesOf } from '../../shared/model/dependency.ts';
import { isDirty } from '../../shared/model/dirty_task.ts';
import { isJob, isOfNewestRun } from '../../shared/model/job.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Service } from '../../shared/model/service.ts';
import type { Rollout, RolloutFault } from '../../shared/model/stack.ts';
import { isServing, type Task } from '../../shared/model/task.ts';
import { wantedReplicas } from '../../shared/model/wanted_replicas.ts';
import type { HomeSources } from '../data/homes/whereabouts.ts';
import type { ReadView } from '../store/api.ts';
import { isOnDownNode } from '../store/lost_task.ts';
import { withMirrors } from './mirror_wait.ts';
import { hasFailed, newestFirst, type Standing, standingOf } from './standing.ts';

/** Of one service. The store keeps only the last few tasks of a replica. */
const MAX_FAILURES = 1_000;

export type Standings = ReadonlyMap<string, Standing>;

export class Judge {
  /** When each task came into its state, by its id and that state. */
  private since = new Map<string, number>();
  /** By the ids of the service and of the task. */
  private readonly failures = new Map<Id, Map<Id, Task>>();

  look(sources: HomeSources, rollout: Rollout, now: number): Standings {
    const { view } = sources;
    const before = this.since;
    this.since = new Map();
    const standings = new Map<string, Standing>();
    for (const { name, isChanged } of rollout.watched) {
      const [service] = view.byName('service', name);
      if (service === undefined) {
        standings.set(name, { state: 'failed', text: 'somebody has removed it' });
        continue;
      }
      const tasks = view.tasksByService(service.id).filter((task) => isCurrent(view, service, task));
      for (const task of tasks) {
        this.since.set(stateKey(task), before.get(stateKey(task)) ?? task.meta.updatedAt);
      }
      const isGlobal = service.spec.mode.kind === 'global';
      const own = standingOf({
        service,
        isChanged,
        since: rollout.since,
        wanted: isGlobal ? view.taskCounts(service.id).desired : wantedReplicas(service, []),
        tasks,
        lostOn: hostOfLostTask(view, tasks),
        failures: this.failuresOf(service, tasks, rollout.since),
        ageMs: (task) => now - (this.since.get(stateKey(task)) ?? now),
        elapsedMs: now - rollout.watchedSince,
      });
      const broken = own.state === 'done' ? undefined : brokenDependency(service, standings);
      standings.set(
        name,
        broken === undefined
          ? withMirrors(sources, service, own)
          : { state: 'blocked', text: `waits for ${broken}` },
      );
    }
    return standings;
  }

  private failuresOf({ id, spec }: Service, tasks: readonly Task[], since: number): readonly Task[] {
    const mustRun = !isJob(spec.mode) && (spec.task.restart?.condition ?? 'any') === 'any';
    const known = this.failures.getOrInsert(id, new Map());
    for (const task of tasks) {
      const isFailure = hasFailed(task) || (mustRun && task.status.state === 'complete');
      if (isFailure && task.meta.updatedAt >= since && known.size < MAX_FAILURES) {
        known.set(task.id, task);
      }
    }
    return [...known.values()];
  }
}

export function faultsAmong(view: ReadView, standings: Standings): readonly RolloutFault[] {
  return [...standings]
    .filter(([, { state }]) => state === 'failed' || state === 'busy')
    .map(([name, { state, text }]) => {
      const [service] = view.byName('service', name);
      const witness = service && witnessOf(view, service);
      const reason = witness?.status.error ?? '';
      return {
        kind: state === 'busy' ? 'late' : 'failed',
        subject: name,
        text: text.includes(reason) ? text : `${text}\n  ${reason}`,
        taskId: witness?.status.container?.containerId ? witness.id : '',
      };
    });
}

/** The task that tells most about a fault. After a rollback, it has the spec that was given up. */
function witnessOf(view: ReadView, service: Service): Task | undefined {
  const hasReturned = service.updateStatus?.state.startsWith('rollback') === true;
  const tried = newestFirst(
    view.tasksByService(service.id).filter((task) => isCurrent(view, service, task) !== hasReturned),
  );
  return tried.find(hasFailed) ?? tried.find(({ status }) => status.container?.containerId);
}

function hostOfLostTask(view: ReadView, tasks: readonly Task[]): string | undefined {
  const lost = tasks.find(
    (task) => task.desiredState === 'running' && isServing(task) && isOnDownNode(view, task),
  );
  return lost && (view.get('node', lost.nodeId)?.description?.hostname ?? lost.nodeId);
}

function isCurrent(view: ReadView, service: Service, task: Task): boolean {
  return isOfNewestRun(service, task) && !isDirty(service, task, (id) => view.get('node', id));
}

function brokenDependency({ spec }: Service, standings: Standings): string | undefined {
  return (dependenciesOf(spec) ?? [])
    .map(({ names }) => names.find((name) => standings.has(name)) ?? '')
    .find((name) => ['failed', 'blocked'].includes(standings.get(name)?.state ?? ''));
}

function stateKey({ id, status }: Task): string {
  return `${id} ${status.state}`;
}
