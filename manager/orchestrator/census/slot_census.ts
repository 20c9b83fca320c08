// Keeps the facts of every slot of a large replicated or global service, so that a plan reads only the tasks that matter now.
// Slots that changed are read again in slices. A new leader builds the census from the store in the same way.
import type { Slice } from '../../../shared/async/slices.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { runningRebalance } from '../../../shared/model/move.ts';
import type { Node } from '../../../shared/model/node.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import { isSingle } from '../../data/homes/claims.ts';
import type { ReadView } from '../../store/api.ts';
import { groupInstances, type Instance } from '../plan/instance.ts';
import { healBesideMove, moveContext } from '../plan/moves.ts';
import { NodeSlots } from './node_slots.ts';
import { earlier, removalSteps } from '../plan/plan.ts';
import { RevisedRejections } from '../plan/revised_rejections.ts';
import { healContext, planService } from '../plan/service_plan.ts';
import { NO_MEMORY, type ServiceMemory, type ServicePlan } from '../plan/service_snapshot.ts';
import { surroundings } from '../plan/silence.ts';
import { choosePart, firstSlice, surplusSlots } from './slot_choice.ts';
import { type FactsContext, factsOf, nodeFactsOf } from './slot_facts.ts';
import { SlotTable } from './slot_table.ts';
import { isChanging } from '../update/update_facts.ts';
import {
  goesOn,
  isResumed,
  newRun,
  observe,
  progressOf,
  type UpdateRun,
  withStored,
} from '../update/update_run.ts';

/** Slots that a survey reads even if its slice is over, so that it keeps up with their changes. They take about 2 ms. */
const LEAST_SLOTS = 200;
/** Slots of an earlier leader's update that one survey looks at. They take about 10 ms. */
const RESUMED_SLOTS = 400;

/** At these times the facts of a slot change by themselves. */
const EXPIRING = ['wake', 'busy', 'deadline'] as const;

export interface Census {
  /** The task has changed, or its node. */
  note(task: Task): void;
  /** A node has come, gone or changed. This matters only to a service with a task on each node. */
  noteNode(nodeId: Id): void;
  /** Reads a slice of the changed slots. When none is left, it returns the memory for `plan`. */
  survey(
    view: ReadView,
    now: number,
    memory: ServiceMemory,
    slice: Pick<Slice, 'isOver'>,
  ): ServiceMemory | undefined;
  /** The next steps of the plan that `planService` makes from all tasks. */
  plan(view: ReadView, now: number, memory: ServiceMemory): ServicePlan;
  /** Call it when the last plan was applied, with its memory. True when slots still wait for a plan. */
  settle(view: ReadView, now: number, memory: ServiceMemory): boolean;
}

/** Takes slots out of the set and reads them, until the slice is over. True when none is left. */
export function readChanged<Slot>(
  changed: Set<Slot>,
  slice: Pick<Slice, 'isOver'>,
  read: (slot: Slot) => void,
): boolean {
  let left = LEAST_SLOTS;
  for (const slot of changed) {
    changed.delete(slot);
    read(slot);
    left -= 1;
    if (left <= 0 && slice.isOver) {
      break;
    }
  }
  return changed.size === 0;
}

export class SlotCensus implements Census {
  /** As of the last survey, or the last one before the service was removed. */
  private service: Service;
  /** The run that went on at the last survey. */
  private run: ServiceMemory['run'];
  private readonly table = new SlotTable();
  /** Set for a global service. */
  private readonly nodes: NodeSlots | undefined;
  private readonly changed = new Set<number>();
  /** Slots that changed all at once. Putting them into the set would take a long turn. */
  private unread: number[] = [];
  /** Keys of free slots whose rejections a plan must still forget. */
  private readonly freed = new Set<string>();
  private planned: readonly number[] = [];
  private resuming: { readonly left: number[]; readonly run: UpdateRun } | undefined;

  constructor(service: Service, tasks: readonly Task[], nodes: Iterable<Node>) {
    this.service = service;
    this.nodes = service.spec.mode.kind === 'global' ? new NodeSlots() : undefined;
    for (const { id } of this.nodes === undefined ? [] : nodes) {
      this.noteNode(id);
    }
    for (const task of tasks) {
      this.note(task);
    }
  }

  note({ slot, nodeId }: Task): void {
    this.changed.add(this.nodes?.slotOf(nodeId) ?? slot);
  }

  noteNode(nodeId: Id): void {
    if (this.nodes !== undefined) {
      this.changed.add(this.nodes.slotOf(nodeId));
    }
  }

  survey(
    view: ReadView,
    now: number,
    memory: ServiceMemory,
    slice: Pick<Slice, 'isOver'>,
  ): ServiceMemory | undefined {
    const stored = view.get('service', this.service.id);
    const service = stored ?? this.service;
    const isAllChanged = !hasSameSpec(service, this.service) && !this.isOnlyScaled(service);
    this.noteRebalance(service);
    // The facts of a slot belong to one run of an update.
    const run = goesOn(service, memory.run) ? memory.run : undefined;
    const isOtherRun =
      run?.startedAtMs !== this.run?.startedAtMs || run?.specVersion !== this.run?.specVersion;
    this.service = service;
    this.run = run;
    if (isAllChanged) {
      this.unread = this.nodes === undefined ? this.table.slots('occupied') : [...this.nodes.all];
    } else if (isOtherRun) {
      this.unread = this.unread.concat(this.table.slots('inUpdate'));
    }
    if (this.unread.length === 0) {
      this.unread = EXPIRING.flatMap((time) => this.table.reached(time, now));
    }
    // A removed service does not resume its update, because that would read all slots again for each plan.
    const resumes = stored !== undefined && isResumed(service, memory.run);
    this.resuming = resumes && !isAllChanged ? this.resuming : undefined;
    const context = this.context(view, now, { ...memory, run: this.resuming?.run ?? memory.run });
    if (!this.readSlots(view, context, slice)) {
      return undefined;
    }
    return resumes ? this.resume(view, now, memory) : memory;
  }

  /** Outside an update, the facts of a slot depend neither on the number of replicas nor on the version of the spec. */
  private isOnlyScaled(service: Service): boolean {
    const versions = [service, this.service];
    return (
      versions.every((one) => one.spec.mode.kind === 'replicated' && progressOf(one, undefined) === 'none') &&
      this.table.count('outdated') + this.table.count('inUpdate') === 0 &&
      // A single replica is the only writer of its data.
      isSingle(service.spec) === isSingle(this.service.spec) &&
      same({ ...service.spec, mode: this.service.spec.mode }, this.service.spec)
    );
  }

  private noteRebalance(service: Service): void {
    const versions = same(service.rebalance, this.service.rebalance) ? [] : [service, this.service];
    for (const { slot } of versions.flatMap((one) => runningRebalance(one)?.moves ?? [])) {
      this.changed.add(slot);
    }
  }

  /** True when no slot is left to read. */
  private readSlots(view: ReadView, context: FactsContext, slice: Pick<Slice, 'isOver'>): boolean {
    do {
      for (const slot of this.unread.splice(-LEAST_SLOTS)) {
        this.changed.add(slot);
      }
      readChanged(this.changed, slice, (slot) => this.read(slot, view, context, true));
    } while (this.unread.length > 0 && !slice.isOver);
    return this.unread.length + this.changed.size === 0;
  }

  /** A new leader finds out which slots the update has replaced, some slots in each call. */
  private resume(view: ReadView, now: number, memory: ServiceMemory): ServiceMemory | undefined {
    const { service } = this;
    const { left, run: before } = this.resuming ?? {
      left: this.table.slots('occupied'),
      run: newRun(service, service.updateStatus?.startedAt ?? now),
    };
    const slots = left.splice(0, RESUMED_SLOTS);
    const context = this.context(view, now, memory);
    const healed = slots
      .flatMap((slot) => [...this.instancesOf(slot, view).values()])
      .map((instance) => healBesideMove(instance, context));
    const changing = healed.filter(isChanging).length;
    const run = observe(withStored(before, service, healed, changing, now), service, healed, now);
    const withRun = { ...context, run };
    for (const slot of slots) {
      this.read(slot, view, withRun, this.table.has('due', slot));
    }
    this.resuming = left.length > 0 ? { left, run } : undefined;
    this.run = left.length > 0 ? undefined : run;
    return left.length > 0 ? undefined : { ...memory, run };
  }

  /** Surplus slots go before anything else. */
  plan(view: ReadView, now: number, memory: ServiceMemory): ServicePlan {
    const service = view.get('service', this.service.id);
    this.planned = [];
    if (service !== undefined && this.isOvertaken(service, memory)) {
      // The change is on its way to the applied state, where it asks for the next plan.
      return { steps: [], memory, wakeAtMs: now };
    }
    const tasksOf = (slots: readonly number[]): Task[] =>
      slots.flatMap((slot) => view.tasksBySlot(this.service.id, this.keyOf(slot)));
    if (service === undefined) {
      const slots = [...surplusSlots(service, this.table), ...firstSlice(this.nodes?.left)];
      return { steps: removalSteps('service removed', tasksOf(slots)), memory: NO_MEMORY };
    }
    const surplus = this.nodes === undefined ? surplusSlots(service, this.table) : [];
    if (surplus.length > 0) {
      const steps = surplus.flatMap((slot) => removalSteps('scale down', tasksOf([slot])));
      return { steps, memory, wakeAtMs: now };
    }
    const snapshot = { ...surroundings(view, now), service, memory };
    const part = choosePart(service, this.table, now);
    this.planned = [...part.slots, ...firstSlice(this.nodes?.due)];
    const seen = new Set(this.planned.map((slot) => String(this.keyOf(slot))));
    const allNodes = () => [...seen].sort().flatMap((id) => view.get('node', id) ?? []);
    const plan = planService({
      ...snapshot,
      allNodes,
      part,
      tasks: tasksOf([...this.planned, ...part.missing]),
    });
    const rejections = new RevisedRejections(
      memory.rejections,
      [...seen, ...firstSlice(this.freed)],
      plan.memory.rejections,
    );
    const wakeAtMs = earlier(plan.wakeAtMs, part.wakeAtMs);
    return {
      steps: plan.steps,
      memory: { run: plan.memory.run, rejections },
      ...(wakeAtMs !== undefined && { wakeAtMs }),
    };
  }

  settle(view: ReadView, now: number, memory: ServiceMemory): boolean {
    const context = this.context(view, now, memory);
    for (const slot of this.planned.filter((one) => !this.changed.has(one))) {
      this.read(slot, view, context, false);
    }
    for (const key of firstSlice(this.freed).filter((one) => !memory.rejections.has(one))) {
      this.freed.delete(key);
    }
    return this.table.count('due') + this.freed.size + (this.nodes?.due.size ?? 0) > 0;
  }

  /** A transaction may see a service that the survey did not. The facts do not hold for it. */
  private isOvertaken(service: Service, { run }: ServiceMemory): boolean {
    return (
      !hasSameSpec(service, this.service) ||
      !same(service.rebalance, this.service.rebalance) ||
      isResumed(service, run) ||
      goesOn(service, run) !== goesOn(this.service, run)
    );
  }

  private context(view: ReadView, now: number, { run, rejections }: ServiceMemory): FactsContext {
    const { service } = this;
    const base = healContext(service, surroundings(view, now), rejections);
    return { service, run, moves: moveContext(service, base, false), ...base };
  }

  private keyOf(slot: number): number | Id {
    return this.nodes?.nodeOf(slot) ?? slot;
  }

  /** The slot's instance. Empty if the slot has no task. */
  private instancesOf(slot: number, view: ReadView): ReadonlyMap<string, Instance> {
    return groupInstances(view.tasksBySlot(this.service.id, this.keyOf(slot)), this.nodes !== undefined);
  }

  private read(slot: number, view: ReadView, context: FactsContext, isChanged: boolean): void {
    const { nodes } = this;
    const instances = this.instancesOf(slot, view);
    if (nodes === undefined) {
      const [instance] = instances.values();
      this.table.set(slot, instance?.tasks.length ? factsOf(instance, context, isChanged) : undefined);
      const isFreed = !instance?.tasks.length && context.rejections.has(String(slot));
      this.freed[isFreed ? 'add' : 'delete'](String(slot));
      return;
    }
    const { facts, isDue, isLeft } = nodeFactsOf(nodes.nodeOf(slot), instances, context, isChanged);
    this.table.set(slot, facts);
    nodes.due[isDue ? 'add' : 'delete'](slot);
    nodes.left[isLeft ? 'add' : 'delete'](slot);
    if (!isDue && instances.size === 0 && context.nodes(nodes.nodeOf(slot)) === undefined) {
      nodes.release(slot);
    }
  }
}

function hasSameSpec(a: Service, b: Service): boolean {
  return (
    a === b ||
    (a.specVersion === b.specVersion && same(a.spec, b.spec) && a.hold?.specVersion === b.hold?.specVersion)
  );
}
