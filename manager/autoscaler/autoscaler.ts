// The shell of the autoscaler. Once a period it reads the figures, decides for each service that scales itself, and
// writes the number of replicas. The orchestrator does the rest. Without such a service it does nothing at all.
import { isStoppedByUser } from '../../shared/api/stack_labels.ts';
import { inSlices, type Sliced } from '../../shared/async/slices.ts';
import { policySource, readPolicy } from '../../shared/autoscale/policy.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import { managerUpgradeProblem } from '../../shared/model/features.ts';
import { FIGURES_PERIOD_MS, type NodeFigures, type TaskFigures } from '../../shared/model/figures.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Service } from '../../shared/model/service.ts';
import { growthRefusal } from '../data/homes/one_server.ts';
import type { Store } from '../store/api.ts';
import { isOnDownNode } from '../store/lost_task.ts';
import type { VolumePlaces } from '../store/volume_places.ts';
import { decide, type Trend } from './decide.ts';
import { isRunning, otherAutoscaler, withReplicas, withStatus } from './scaled_services.ts';

/** A note about figures is written when it has held for so many rounds. New replicas report nothing for up to two. */
const NOTE_ROUNDS = 3;

export interface AutoscalerDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly log: Logger;
  readonly volumes: VolumePlaces;
  readonly collect: () => Promise<readonly NodeFigures[]>;
}

/** What the last round knew of a service. */
interface Watched {
  readonly trend: Trend;
  readonly running: ReadonlySet<Id>;
  readonly note: string;
  readonly noteRounds: number;
}

interface Outcome {
  readonly note: string;
  readonly change?: { readonly from: number; readonly to: number; readonly reason: string };
  readonly watched?: Watched;
}

function isConcerned({ spec, autoscale }: Service): boolean {
  return autoscale !== undefined || policySource(spec.labels) !== undefined;
}

export class Autoscaler implements Startable {
  private readonly dependencies: AutoscalerDependencies;
  private watched = new Map<Id, Watched | undefined>();
  /** Set while a round is due or under way. */
  private timer: Timer | undefined;
  private unwatch: (() => void) | undefined;

  constructor(dependencies: AutoscalerDependencies) {
    this.dependencies = dependencies;
  }

  async start(): Promise<void> {
    this.unwatch = this.dependencies.store.watch((event) => {
      if (
        event.kind === 'restored' ||
        event.commit.changes.some((one) => one.table === 'service' && isConcerned(one.object))
      ) {
        this.schedule();
      }
    });
    this.schedule();
  }

  async stop(): Promise<void> {
    this.unwatch?.();
    this.unwatch = undefined;
    this.timer?.cancel();
  }

  private services(): readonly Service[] {
    return this.unwatch === undefined
      ? []
      : [...this.dependencies.store.view.all('service')].filter(isConcerned);
  }

  private schedule(): void {
    const { clock, log } = this.dependencies;
    if (this.timer !== undefined || this.services().length === 0) {
      return;
    }
    this.timer = clock.after(FIGURES_PERIOD_MS, async () => {
      await this.round().catch((error: unknown) =>
        log.warn({ error: errorMessage(error) }, 'a round of the autoscaler failed'),
      );
      this.timer = undefined;
      this.schedule();
    });
  }

  private async round(): Promise<void> {
    const { store, clock, collect } = this.dependencies;
    const outcomes = await inSlices(clock, this.judgeAll(await collect()));
    if (this.unwatch === undefined) {
      return;
    }
    this.watched = new Map(outcomes.map(([{ id }, { watched }]) => [id, watched]));
    // A manager of an earlier release would drop the status.
    const isStatusKnown =
      managerUpgradeProblem(store.view.managers(), 'autoscale', 'autoscaling') === undefined;
    await Promise.all(outcomes.map(([service, outcome]) => this.write(service, outcome, isStatusKnown)));
  }

  /** A service may change between two slices. `write` notices that. */
  private *judgeAll(nodes: readonly NodeFigures[]): Sliced<readonly (readonly [Service, Outcome])[]> {
    const services = this.services();
    const figures = new Map(services.map(({ id }): [Id, TaskFigures[]] => [id, []]));
    for (const { tasks } of nodes) {
      for (const task of tasks) {
        figures.get(task.serviceId)?.push(task);
      }
    }
    const other = otherAutoscaler(this.dependencies.store.view);
    const outcomes: (readonly [Service, Outcome])[] = [];
    for (const service of services) {
      if (outcomes.length > 0) {
        yield;
      }
      outcomes.push([service, this.judge(service, figures.get(service.id) ?? [], other)]);
    }
    return outcomes;
  }

  private judge(service: Service, figures: readonly TaskFigures[], other: string | undefined): Outcome {
    const { store, clock, volumes } = this.dependencies;
    const { id, spec, updateStatus, autoscale } = service;
    const { policy, problem } = readPolicy(spec);
    if (policy === undefined || spec.mode.kind !== 'replicated' || isStoppedByUser(spec)) {
      return { note: problem?.message ?? '' };
    }
    if (policy.source === 'swarm' && other !== undefined) {
      return { note: `left to the service ${other}, which reads the swarm.autoscaler labels` };
    }
    const refusal = growthRefusal({ view: store.view, places: volumes }, withReplicas(service, 2));
    if (refusal !== undefined) {
      return { note: refusal };
    }
    const before = this.watched.get(id);
    const running = new Set(
      store.view
        .tasksByService(id)
        .filter((task) => isRunning(task) && !isOnDownNode(store.view, task))
        .map((task) => task.id),
    );
    const settled = figures.filter(
      ({ taskId }) => running.has(taskId) && before?.running.has(taskId) === true,
    );
    const from = spec.mode.replicas;
    const seen = {
      now: clock.monotonic(),
      replicas: from,
      running: running.size,
      figures: settled,
      isUpdating: updateStatus?.state === 'updating' || updateStatus?.state === 'rollback_started',
    };
    const { replicas: to, reason, note, trend } = decide(policy, seen, before?.trend);
    const noteRounds = before?.note === note ? before.noteRounds + 1 : 1;
    return {
      note: note === '' || noteRounds >= NOTE_ROUNDS ? note : (autoscale?.note ?? ''),
      ...(to !== from && { change: { from, to, reason } }),
      watched: { trend, running, note, noteRounds },
    };
  }

  private async write(service: Service, { note, change }: Outcome, isStatusKnown: boolean): Promise<void> {
    const { store, log } = this.dependencies;
    const hasStatus = isStatusKnown && policySource(service.spec.labels) !== undefined;
    const isStatusRight = hasStatus
      ? note === (service.autoscale?.note ?? '')
      : service.autoscale === undefined;
    if (change === undefined && isStatusRight) {
      return;
    }
    const isWritten = await store.update((tx) => {
      const stored = tx.get('service', service.id);
      // A user was faster. The next round decides again.
      if (stored?.specVersion !== service.specVersion) {
        return false;
      }
      const status = { ...stored.autoscale, note, ...(change && { last: { ...change, at: tx.now } }) };
      const scaled = change === undefined ? stored : withReplicas(stored, change.to);
      tx.update('service', withStatus(scaled, hasStatus ? status : undefined));
      return true;
    });
    if (isWritten) {
      log.info({ service: service.spec.name, ...change, note }, 'the autoscaler updated a service');
    }
  }
}
