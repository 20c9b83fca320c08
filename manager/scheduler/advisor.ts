// Answers operators' questions about placement, and changes nothing. It reads the bookings of the running scheduler, so an
// answer costs one pass over the nodes and none over the tasks.
import type { Sliced } from '../../shared/async/slices.ts';
import type { Clock } from '../../shared/clock.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Move } from '../../shared/model/service_progress.ts';
import type { Task } from '../../shared/model/task.ts';
import { dataText } from '../../shared/model/volumes/volume.ts';
import type { TaskExplanation } from '../../shared/protocol/advice.ts';
import type { Random } from '../../shared/random.ts';
import { claimsOf, isAtHome } from '../data/homes/claims.ts';
import { isOnNode } from '../data/homes/records.ts';
import type { ReadView, Store } from '../store/api.ts';
import { scanService } from '../store/task_scans.ts';
import type { VolumePlaces } from '../store/volume_places.ts';
import type { DataSources } from './data_placement.ts';
import { explainTask } from './explanation.ts';
import { NodeResources } from './node_resources.ts';
import type { Service } from '../../shared/model/service.ts';
import { planRebalance } from './rebalance.ts';
import { holdOf } from './start_order.ts';
import { isWaiting } from './waiting.ts';
import { filtersFor, refusal } from './filters.ts';
import { demandOf } from './group.ts';
import { ServiceLoads } from './service_loads.ts';

/** Up to this many tasks, an answer may read the bookings from the store in one turn. */
const FEW_TASKS = 10_000;
/** A new leader's scheduler has read 150,000 tasks within a few seconds. */
const READY_LIMIT_MS = 15_000;
const READY_LOOK_MS = 50;

export interface AdvisorDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly volumes: VolumePlaces;
  /** As the scheduler's. */
  readonly uptimeMs?: () => number;
}

export class Advisor {
  private readonly dependencies: AdvisorDependencies;
  private live: NodeResources | undefined;

  constructor(dependencies: AdvisorDependencies) {
    this.dependencies = dependencies;
  }

  /** @param resources undefined while no scheduler runs. Then each answer reads the bookings from the store. */
  follow(resources: NodeResources | undefined): void {
    this.live = resources;
  }

  /** Waits for the scheduler of a new leader, if reading all tasks in one turn would take too long. */
  async ready(view: ReadView, signal: AbortSignal): Promise<void> {
    const isSlow = () => this.live === undefined && view.count('task') > FEW_TASKS;
    for (let waitedMs = 0; isSlow() && waitedMs < READY_LIMIT_MS; waitedMs += READY_LOOK_MS) {
      await this.dependencies.clock.sleep(READY_LOOK_MS, signal);
    }
  }

  explain(task: Task, view: ReadView): TaskExplanation {
    const { clock, uptimeMs } = this.dependencies;
    const hold = isWaiting(task) ? holdOf(task, view, clock.now(), uptimeMs?.()) : undefined;
    if (hold !== undefined) {
      return { taskId: task.id, state: 'waiting', summary: `Is ${hold.reason}.`, nodes: [], omittedNodes: 0 };
    }
    return explainTask(task, this.sources(view), this.dependencies.clock.now());
  }

  obstacle(tasks: readonly Task[], nodeId: Id, view: ReadView): string | undefined {
    const entry = this.sources(view).resources.get(nodeId)?.copy(new ServiceLoads());
    for (const [index, task] of tasks.entries()) {
      const demand = demandOf(task);
      const filter = entry && refusal(filtersFor(demand), demand, entry);
      if (filter !== undefined) {
        return `${task.serviceName} (${filter.explain(1, demand)})`;
      }
      entry?.book({ ...task, id: `trial-${index}` }, true);
    }
    return undefined;
  }

  *rebalance(service: Service, store: Store): Sliced<readonly Move[] | string> {
    const { view } = store;
    const mounting = service.spec.task.container.mounts.length === 0 ? [] : view.tasksByService(service.id);
    const [claim] = mounting
      .filter(isOnNode)
      .flatMap((task) => claimsOf(view, task).filter((one) => isAtHome(view, task, one)));
    if (claim !== undefined) {
      return `a replica would leave the data of ${dataText(claim.name)} behind`;
    }
    return yield* planRebalance(
      service,
      scanService(store, service.id),
      this.sources(view).resources,
      this.dependencies.clock.now(),
    );
  }

  /** The bookings may be the scheduler's own: change only a copy. */
  sources(view: ReadView): DataSources {
    const { clock, random, volumes } = this.dependencies;
    const resources = this.live ?? new NodeResources(random);
    if (this.live === undefined) {
      resources.reset(view.all('node'));
      for (const task of view.all('task')) {
        resources.noteTask(task, clock.now());
      }
    }
    return { view, resources, places: volumes };
  }
}
