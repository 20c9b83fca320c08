// Counts the places of a large job by what they are doing, so that a plan reads only the tasks that need a step.
// Places that changed are read again in slices. A new leader builds the census from the store in the same way.
import type { Slice } from '../../../shared/async/slices.ts';
import { isPerNode } from '../../../shared/model/job.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service } from '../../../shared/model/service.ts';
import { slotOf, type Task } from '../../../shared/model/task.ts';
import type { ReadView } from '../../store/api.ts';
import { jobFactsOf, planJob } from '../jobs/job_plan.ts';
import { earlier, removalSteps } from '../plan/plan.ts';
import { RevisedRejections } from '../plan/revised_rejections.ts';
import {
  type JobPart,
  NO_MEMORY,
  type ServiceMemory,
  type ServicePlan,
  type ServiceSnapshot,
} from '../plan/service_snapshot.ts';
import { surroundings } from '../plan/silence.ts';
import { type Census, readChanged } from './slot_census.ts';
import { firstSlice } from './slot_choice.ts';
import { historyLimit } from '../loops/task_reaper.ts';

/** A slot, or a node of a global job. */
type Place = number | Id;

const STATES = ['begun', 'working', 'failed', 'missing'] as const;

/** The places of one open run. */
class RunPlaces {
  readonly begun = new Set<Place>();
  readonly working = new Set<Place>();
  readonly failed = new Set<Place>();
  /** Only nodes. */
  readonly missing = new Set<Place>();
  /** All slots below this one have begun. */
  private lowestFree = 1;

  set(place: Place, states: Readonly<Record<(typeof STATES)[number], boolean>>): void {
    for (const state of STATES) {
      this[state][states[state] ? 'add' : 'delete'](place);
    }
    if (!states.begun && typeof place === 'number') {
      this.lowestFree = Math.min(this.lowestFree, place);
    }
  }

  *freeSlots(total: number): Generator<Place, void, undefined> {
    while (this.begun.has(this.lowestFree)) {
      this.lowestFree += 1;
    }
    for (let slot = this.lowestFree; slot <= total; slot += 1) {
      if (!this.begun.has(slot)) {
        yield slot;
      }
    }
  }
}

export class JobCensus implements Census {
  /** As of the last survey, or the last one before the service was removed. */
  private service: Service;
  private limit: number | undefined;
  private readonly changed = new Set<Place>();
  /** Places with tasks, and all nodes of a global job. */
  private readonly known = new Set<Place>();
  /** Places with tasks that are not being removed. */
  private readonly occupied = new Set<Place>();
  /** Places that need a step, or have news for the leader's memory. */
  private readonly due = new Set<Place>();
  private readonly wakeAtMs = new Map<Place, number>();
  private readonly stopMs = new Map<Place, number>();
  private readonly runs = new Map<number, RunPlaces>();
  private planned: readonly Place[] = [];

  constructor(service: Service, tasks: readonly Task[], nodes: Iterable<Node>) {
    this.service = service;
    for (const { id } of nodes) {
      this.noteNode(id);
    }
    for (const task of tasks) {
      this.note(task);
    }
  }

  note(task: Task): void {
    this.changed.add(slotOf(task));
  }

  noteNode(nodeId: Id): void {
    if (isPerNode(this.service.spec.mode)) {
      this.changed.add(nodeId);
    }
  }

  survey(
    view: ReadView,
    now: number,
    memory: ServiceMemory,
    slice: Pick<Slice, 'isOver'>,
  ): ServiceMemory | undefined {
    const service = view.get('service', this.service.id) ?? this.service;
    if (!hasSameRuns(service, this.service) || this.limit !== historyLimit(view)) {
      this.runs.clear();
      for (const place of this.known) {
        this.changed.add(place);
      }
    }
    this.service = service;
    this.limit = historyLimit(view);
    for (const [place, atMs] of this.wakeAtMs) {
      if (atMs <= now) {
        this.changed.add(place);
      }
    }
    return readChanged(this.changed, slice, (place) => this.read(place, view, now, memory, true))
      ? memory
      : undefined;
  }

  plan(view: ReadView, now: number, memory: ServiceMemory): ServicePlan {
    const service = view.get('service', this.service.id);
    this.planned = [];
    if (service === undefined) {
      const { tasks } = this.snapshotOf(firstSlice(this.occupied), view, now, memory);
      return { steps: removalSteps('service removed', tasks), memory: NO_MEMORY };
    }
    if (!hasSameRuns(service, this.service) || this.isOvertaken(view, now, memory)) {
      // The change is on its way to the applied state, where it asks for the next plan.
      return { steps: [], memory, wakeAtMs: now };
    }
    // A run that ends tells the error of one failed place.
    const failed = [...this.runs.values()].flatMap((run) => firstSlice(run.failed, 1));
    const seen = new Set([...firstSlice(this.due), ...failed]);
    this.planned = [...seen];
    const plan = planJob(service, {
      ...this.snapshotOf(this.planned, view, now, memory),
      jobPart: this.partBeside(seen),
    });
    const rejections = new RevisedRejections(
      memory.rejections,
      this.planned.map(String),
      plan.memory.rejections,
    );
    let { wakeAtMs } = plan;
    for (const [place, atMs] of this.wakeAtMs) {
      wakeAtMs = seen.has(place) ? wakeAtMs : earlier(wakeAtMs, atMs);
    }
    return {
      steps: plan.steps,
      memory: { run: undefined, rejections },
      ...(wakeAtMs !== undefined && { wakeAtMs }),
    };
  }

  settle(view: ReadView, now: number, memory: ServiceMemory): boolean {
    for (const place of this.planned.filter((one) => !this.changed.has(one))) {
      this.read(place, view, now, memory, false);
    }
    return this.due.size > 0;
  }

  private partBeside(seen: ReadonlySet<Place>): JobPart {
    const beside = (places: ReadonlySet<Place>) =>
      places.size - [...seen].filter((place) => places.has(place)).length;
    return {
      stopMs: [...this.stopMs.values()].reduce((most, ms) => Math.max(most, ms), 0),
      unseen: (iteration) => {
        const { begun, working } = this.runOf(iteration);
        return { all: beside(begun), working: beside(working) };
      },
      missing: (iteration) => this.missingOf(this.runOf(iteration)).map(String),
    };
  }

  private missingOf(run: RunPlaces): readonly Place[] {
    const { mode } = this.service.spec;
    return firstSlice(mode.kind === 'replicated-job' ? run.freeSlots(mode.totalCompletions) : run.missing);
  }

  /** A transaction may see writes that the survey did not. A plan would then fill a place twice, or overlook a failure. */
  private isOvertaken(view: ReadView, now: number, memory: ServiceMemory): boolean {
    return [...this.runs].some(([iteration, run]) => {
      const { tasks } = this.snapshotOf(this.missingOf(run), view, now, memory);
      const hasFailed = (place: Place) =>
        jobFactsOf(this.service, this.snapshotOf([place], view, now, memory)).runs.get(iteration)?.failed;
      return (
        tasks.some((task) => task.jobIteration === iteration && task.desiredState !== 'remove') ||
        !firstSlice(run.failed, 1).every(hasFailed)
      );
    });
  }

  private runOf(iteration: number): RunPlaces {
    return this.runs.getOrInsertComputed(iteration, () => new RunPlaces());
  }

  private snapshotOf(
    places: readonly Place[],
    view: ReadView,
    now: number,
    memory: ServiceMemory,
  ): ServiceSnapshot {
    const { service } = this;
    return {
      ...surroundings(view, now),
      service,
      memory,
      historyLimit: historyLimit(view),
      tasks: places.flatMap((place) => view.tasksBySlot(service.id, place)),
      allNodes: () => places.flatMap((place) => view.get('node', String(place)) ?? []),
    };
  }

  /** @param isChanged no plan has seen the place as it is now */
  private read(place: Place, view: ReadView, now: number, memory: ServiceMemory, isChanged: boolean): void {
    const snapshot = this.snapshotOf([place], view, now, memory);
    const facts = jobFactsOf(this.service, snapshot);
    const isOccupied = snapshot.tasks.some(({ desiredState }) => desiredState !== 'remove');
    const hasNews = isChanged && (memory.rejections.has(String(place)) || facts.memory.rejections.size > 0);
    this.occupied[isOccupied ? 'add' : 'delete'](place);
    this.known[snapshot.tasks.length > 0 || snapshot.nodes(String(place)) !== undefined ? 'add' : 'delete'](
      place,
    );
    this.due[facts.steps.length > 0 || hasNews ? 'add' : 'delete'](place);
    setOrDelete(this.wakeAtMs, place, facts.wakeAtMs);
    setOrDelete(this.stopMs, place, facts.stopMs || undefined);
    for (const [iteration, states] of facts.runs) {
      this.runOf(iteration).set(place, states);
    }
  }
}

function setOrDelete(values: Map<Place, number>, place: Place, value: number | undefined): void {
  if (value === undefined) {
    values.delete(place);
  } else {
    values.set(place, value);
  }
}

function hasSameRuns(a: Service, b: Service): boolean {
  return a === b || (same(a.spec, b.spec) && same(a.runs, b.runs) && same(a.schedule, b.schedule));
}
