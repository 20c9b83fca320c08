// Keeps the facts of every slot of a large replicated service, so that a plan reads only the tasks that matter now.
// Slots that changed are read again in slices. A new leader builds the census from the store in the same way.
import type { Slice } from '../../shared/async/slices.ts';
import type { Id } from '../../shared/model/meta.ts';
import { runningRebalance } from '../../shared/model/move.ts';
import { same } from '../../shared/model/same.ts';
import type { Service } from '../../shared/model/service.ts';
import type { Task } from '../../shared/model/task.ts';
import type { ReadView } from '../store/api.ts';
import { groupInstances } from './instance.ts';
import { earlier, removalSteps } from './plan.ts';
import { healContext, NO_MEMORY, planService, type ServiceMemory, type ServicePlan } from './service_plan.ts';
import { choosePart, type FactsContext, factsOf, surplusSlots } from './slot_choice.ts';
import { SlotTable } from './slot_table.ts';
import { progressOf } from './update_run.ts';

/** Slots that a survey reads even if its slice is over, so that it keeps up with their changes. They take about 2 ms. */
const LEAST_SLOTS = 200;

export class SlotCensus {
  /** As of the last survey, or the last one before the service was removed. */
  private service: Service;
  private run: ServiceMemory['run'];
  private readonly table = new SlotTable();
  private readonly changed = new Set<number>();
  private planned: readonly number[] = [];

  constructor(service: Service, tasks: readonly Task[]) {
    this.service = service;
    for (const { slot } of tasks) {
      this.note(slot);
    }
  }

  /** A task of the slot has changed, or its node. */
  note(slot: number): void {
    this.changed.add(slot);
  }

  /** Reads a slice of the changed slots. True when none is left, so that `plan` may follow. */
  survey(view: ReadView, now: number, memory: ServiceMemory, slice: Pick<Slice, 'isOver'>): boolean {
    const service = view.get('service', this.service.id) ?? this.service;
    const isAllChanged = !hasSameAim(service, this.service);
    // The facts of a slot belong to one run of an update.
    const isOtherRun =
      memory.run?.startedAtMs !== this.run?.startedAtMs || memory.run?.specVersion !== this.run?.specVersion;
    this.service = service;
    this.run = memory.run;
    const stale = [
      ...(isAllChanged ? this.table.find('occupied') : []),
      ...(isOtherRun ? this.table.find('done') : []),
      ...this.table.find('expiring').filter(({ wakeAtMs = now }) => wakeAtMs <= now),
    ];
    for (const { slot } of stale) {
      this.note(slot);
    }
    const context = this.context(view, now, memory);
    let left = LEAST_SLOTS;
    for (const slot of this.changed) {
      this.changed.delete(slot);
      this.read(slot, view, context, true);
      left -= 1;
      if (left <= 0 && slice.isOver) {
        break;
      }
    }
    return this.changed.size === 0;
  }

  /** The next steps of the plan that `planService` makes from all tasks. Surplus slots go before anything else. */
  plan(view: ReadView, now: number, memory: ServiceMemory): ServicePlan {
    const service = view.get('service', this.service.id);
    this.planned = [];
    if (service !== undefined && !hasSameAim(service, this.service)) {
      // The change is on its way to the applied state, where it asks for the next plan.
      return { steps: [], memory, wakeAtMs: now };
    }
    const tasksOf = (slots: readonly number[]): Task[] =>
      slots.flatMap((slot) => view.tasksBySlot(this.service.id, slot));
    const surplus = surplusSlots(service, this.table);
    if (service === undefined) {
      return { steps: removalSteps('service removed', tasksOf(surplus)), memory: NO_MEMORY };
    }
    if (surplus.length > 0) {
      const steps = surplus.flatMap((slot) => removalSteps('scale down', tasksOf([slot])));
      return { steps, memory, wakeAtMs: now };
    }
    const snapshot = { service, node: (id: Id) => view.get('node', id), allNodes: () => [], now, memory };
    const progress = progressOf(service, memory.run);
    if (memory.run === undefined && (progress === 'updating' || progress === 'rollback_started')) {
      // A new leader finds out once which slots the update has replaced.
      this.planned = this.table.find('occupied').map(({ slot }) => slot);
      return planService({ ...snapshot, tasks: view.tasksByService(service.id) });
    }
    const part = choosePart(service, this.table, memory.run);
    this.planned = part.slots;
    const plan = planService({ ...snapshot, part, tasks: tasksOf([...part.slots, ...part.missing]) });
    const seen = new Set(part.slots);
    const unseen = [...memory.rejections].filter(
      ([key]) => this.table.has(Number(key)) && !seen.has(Number(key)),
    );
    const wakeAtMs = earlier(plan.wakeAtMs, part.wakeAtMs);
    return {
      steps: plan.steps,
      memory: { run: plan.memory.run, rejections: new Map([...unseen, ...plan.memory.rejections]) },
      ...(wakeAtMs !== undefined && { wakeAtMs }),
    };
  }

  /** Call it when the last plan was applied, with its memory. True when slots still wait for a plan. */
  settle(view: ReadView, now: number, memory: ServiceMemory): boolean {
    const context = this.context(view, now, memory);
    for (const slot of this.planned.filter((one) => !this.changed.has(one))) {
      this.read(slot, view, context, false);
    }
    return this.table.count('due') > 0;
  }

  private context(view: ReadView, now: number, { run, rejections }: ServiceMemory): FactsContext {
    const { service } = this;
    const rebalanced = new Set(runningRebalance(service)?.moves.map(({ taskId }) => taskId));
    return {
      ...healContext(service, (id) => view.get('node', id), now, rejections),
      service,
      run,
      rebalanced,
    };
  }

  private read(slot: number, view: ReadView, context: FactsContext, isChanged: boolean): void {
    const [instance] = groupInstances(view.tasksBySlot(this.service.id, slot), false).values();
    this.table.set(slot, instance?.tasks.length ? factsOf(instance, context, isChanged) : undefined);
  }
}

function hasSameAim(a: Service, b: Service): boolean {
  return (
    a === b || (a.specVersion === b.specVersion && same(a.spec, b.spec) && same(a.rebalance, b.rebalance))
  );
}
