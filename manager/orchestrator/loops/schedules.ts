// The shell around `decideSchedule`. It writes runs into services, and the service loop then makes their tasks.
import { isStoppedByUser } from '../../../shared/api/stack_labels.ts';
import type { Id, Instant } from '../../../shared/model/meta.ts';
import type { Service } from '../../../shared/model/service.ts';
import { readSchedule, type Schedule } from '../../../shared/schedule/labels.ts';
import {
  MAX_CHANGES_PER_TRANSACTION,
  type ReadView,
  type StoreChange,
  type WriteTransaction,
} from '../../store/api.ts';
import type { DueWork } from '../../store/loops/due_loop.ts';
import { applySteps } from './apply.ts';
import type { LoopDependencies } from './loop_dependencies.ts';
import { matters } from './node_change.ts';
import { removalSteps } from '../plan/plan.ts';
import { decideSchedule, type ScheduleDecision } from '../jobs/schedule_plan.ts';
import { followsCronjobLabels, isSwarmCronjob } from '../jobs/swarm_cronjob.ts';

export class Schedules implements DueWork {
  readonly isByTimeOfDay = true;
  private readonly dependencies: LoopDependencies;
  private followsCronjobs = false;

  constructor(dependencies: LoopDependencies) {
    this.dependencies = dependencies;
  }

  all(): readonly Id[] {
    const { view } = this.dependencies.store;
    this.followsCronjobs = followsCronjobLabels(view.all('service'), view.managers());
    return [...view.all('service')].filter(isScheduled).map(({ id }) => id);
  }

  affectedBy(change: StoreChange): readonly Id[] {
    if (change.table === 'service') {
      const versions = change.action === 'update' ? [change.previous, change.object] : [change.object];
      return versions.some(isSwarmCronjob)
        ? this.all()
        : [change.object].filter(isScheduled).map(({ id }) => id);
    }
    if (change.table === 'node') {
      const before = change.action === 'update' ? change.previous : undefined;
      const isManager = change.object.role === 'manager' || before?.role === 'manager';
      return isManager && (before === undefined || matters(before, change.object)) ? this.all() : [];
    }
    return [];
  }

  async handle(id: Id): Promise<number | undefined> {
    const { store, log } = this.dependencies;
    let decision = this.decide(id, store.view, { now: store.now(), timeOfDay: store.timeOfDay() });
    if (decision.kind !== 'wait') {
      decision = await store.update((tx) => this.write(tx, id));
    }
    if (decision.kind === 'skip' || decision.kind === 'miss') {
      const because =
        decision.kind === 'skip' ? 'an earlier run has not ended' : 'no manager led at its time';
      log.info({ service: decision.service.spec.name }, `a scheduled run is left out, because ${because}`);
    }
    return decision.kind === 'wait' ? decision.untilMs : undefined;
  }

  private write(tx: WriteTransaction, id: Id): ScheduleDecision {
    const decision = this.decide(id, tx, tx);
    if (decision.kind === 'wait') {
      return decision;
    }
    const { service } = decision;
    tx.update('service', service);
    if (
      decision.kind === 'run' &&
      service.spec.mode.kind === 'replicated' &&
      service.spec.mode.replicas > 1
    ) {
      // Like swarm-cronjob, begin with empty slots. An update would start the replicas one by one, and pause at a failure.
      const steps = removalSteps('next run', tx.tasksByService(id)).slice(0, MAX_CHANGES_PER_TRANSACTION - 1);
      applySteps(tx, service, steps, this.dependencies.random);
    }
    return decision;
  }

  private decide(id: Id, view: ReadView, instant: Instant): ScheduleDecision {
    const service = view.get('service', id);
    return service === undefined
      ? { kind: 'wait' }
      : decideSchedule(service, this.scheduleOf(service), view.tasksByService(id), instant);
  }

  private scheduleOf({ spec }: Service): Schedule | undefined {
    const schedule = isStoppedByUser(spec) ? undefined : readSchedule(spec).schedule;
    return schedule?.source === 'skein' || this.followsCronjobs ? schedule : undefined;
  }
}

function isScheduled({ spec, schedule }: Service): boolean {
  return schedule !== undefined || readSchedule(spec).schedule !== undefined;
}
