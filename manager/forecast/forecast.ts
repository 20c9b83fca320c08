// Simulates a change of a service on a copy of the scheduler's bookings, for `--dry-run`. The orchestrator's own functions choose
// the tasks, and the scheduler's place them. It assumes that every placed task starts. Pure.
import { isStoppedByUser } from '../../shared/api/stack_labels.ts';
import { counted } from '../../shared/formats/amount_text.ts';
import { filtered, type Sliced } from '../../shared/async/slices.ts';
import { isDirty } from '../../shared/model/dirty_task.ts';
import { isJob, isPerNode } from '../../shared/model/job.ts';
import type { Service, ServiceMode } from '../../shared/model/service.ts';
import { isTerminal, type Task } from '../../shared/model/task.ts';
import type { Forecast } from '../../shared/protocol/advice.ts';
import { canaryRoom } from '../orchestrator/update/canary.ts';
import { chooseNodes } from '../orchestrator/plan/global.ts';
import { groupInstances, type Instance, isUnassigned, isWanted } from '../orchestrator/plan/instance.ts';
import { chooseSlots, MAX_NEW_SLOTS } from '../orchestrator/plan/replicated.ts';
import { updateConfig } from '../../shared/model/update_config.ts';
import type { DataSources } from '../scheduler/data_placement.ts';
import { unmetDependency } from '../start_order/waits.ts';
import { type Place, type Replaced, Trial } from './trial.ts';

/** New tasks that are simulated, and looks at a node in the rounds of an update. Both keep the answer quick. */
const MAX_NEW_TASKS = MAX_NEW_SLOTS;
const MAX_NODE_LOOKS = 100_000;
const MAX_ROUNDS = 1_000;

/** @param tasks those that the service has now */
export function* forecast(
  service: Service,
  tasks: Iterable<Task>,
  sources: DataSources,
  now: number,
): Sliced<Forecast> {
  const instances = yield* instancesOf(tasks, isPerNode(service.spec.mode));
  const trial = new Trial(service, { ...sources, resources: yield* sources.resources.copy() }, now);
  const { keep, drop, missing, untried } = choose(service, instances, sources);
  for (const instance of drop) {
    trial.stop(liveTasks(instance));
    yield;
  }
  const nodeOf = (id: string) => sources.resources.get(id)?.node;
  const isOutdated = (task: Task) => isDirty(service, task, nodeOf);
  const outdated: Instance[] = [];
  const current: Instance[] = [];
  for (const instance of keep) {
    if (hasOnly(currentTasks(instance), isOutdated)) {
      outdated.push(instance);
    } else {
      current.push(instance);
      // After an update that paused, an instance may have a task of each version. The current one stays.
      trial.stop(liveTasks(instance).filter(isOutdated));
    }
    yield;
  }
  const unplaced = yield* filtered(current, (one) =>
    liveTasks(one).some((task) => isUnassigned(task) && !isOutdated(task)),
  );
  trial.giveUp(yield* trial.start([...unplaced.slice(0, MAX_NEW_TASKS), ...missing]));
  const rounds = Math.min(MAX_ROUNDS, MAX_NODE_LOOKS / [...sources.resources.nodes()].length);
  const notes = [
    ...(isJob(service.spec.mode) ? ["These are the first tasks of the job's next run."] : []),
    ...(untried > 0 ? [`${counted(untried, 'more new task')} would follow. They were not tried.`] : []),
    ...(yield* update(trial, service, outdated, rounds)),
    ...canaryNotes(service, current.length + missing.length, outdated.length),
  ];
  const result = trial.result();
  const hold = unmetDependency(service.spec, sources.view);
  if (hold !== undefined && result.nodes.some(({ started }) => started > 0)) {
    const what = service.hold === undefined ? 'New tasks' : 'The update';
    notes.push(`${what} would be pending at first, ${hold.reason}.`);
  }
  return { ...result, notes };
}

function canaryNotes(service: Service, current: number, outdated: number): readonly string[] {
  const room = canaryRoom(service, current);
  return room < outdated
    ? [`It pauses after ${counted(room, 'task')}, until you promote it. The table shows the whole update.`]
    : [];
}

function hasOnly(tasks: readonly Task[], holds: (task: Task) => boolean): boolean {
  return tasks.length > 0 && tasks.every(holds);
}

function liveTasks({ tasks }: Instance): readonly Task[] {
  return tasks.filter((task) => isWanted(task) && !isTerminal(task.status.state));
}

/** An instance whose task has ended for good is still replaced by an update. */
function currentTasks(instance: Instance): readonly Task[] {
  const live = liveTasks(instance);
  return live.length > 0 ? live : instance.tasks.slice(0, 1);
}

function isServing(instance: Instance): boolean {
  return liveTasks(instance).some(({ status }) => status.state === 'running');
}

/** `groupInstances` for a large service. Slots come in ascending order. */
function* instancesOf(tasks: Iterable<Task>, global: boolean): Sliced<ReadonlyMap<string, Instance>> {
  const byNode = new Map<string, Task[]>();
  const bySlot: Task[][] = [];
  for (const task of tasks) {
    const group = (global ? byNode.get(task.nodeId) : bySlot[task.slot]) ?? [];
    group.push(task);
    if (global) {
      byNode.set(task.nodeId, group);
    } else {
      bySlot[task.slot] = group;
    }
    yield;
  }
  const instances = new Map<string, Instance>();
  for (const group of global ? byNode.values() : Object.values(bySlot)) {
    for (const [key, instance] of groupInstances(group, global)) {
      instances.set(key, instance);
    }
    yield;
  }
  return instances;
}

function choose(service: Service, all: ReadonlyMap<string, Instance>, { resources }: DataSources) {
  const { mode } = service.spec;
  if (isStoppedByUser(service.spec)) {
    return { keep: [], drop: [...all.values()], missing: [], untried: 0 };
  }
  // A run of a job begins without the tasks of the last.
  const [present, replaced] = isJob(mode) ? [new Map<string, Instance>(), [...all.values()]] : [all, []];
  if (isPerNode(mode)) {
    const { keep, drop, missing } = chooseNodes(
      service,
      present,
      Array.from(resources.nodes(), ({ node }) => node),
    );
    return {
      keep: keep.filter(({ mayCreate }) => mayCreate).map(({ instance }) => instance),
      drop: [...drop, ...replaced],
      missing: missing.map((nodeId): Place => ({ slot: 0, nodeId })),
      untried: 0,
    };
  }
  const { keep, drop, missing } = chooseSlots(present.values(), slotsOf(mode));
  return {
    keep,
    drop: [...drop, ...replaced],
    missing: missing.map((slot): Place => ({ slot, nodeId: '' })),
    untried: slotsOf(mode) - keep.length - missing.length,
  };
}

function slotsOf(mode: ServiceMode): number {
  if (mode.kind === 'replicated-job') {
    return Math.min(mode.maxConcurrent || Infinity, mode.totalCompletions);
  }
  return mode.kind === 'replicated' ? mode.replicas : 0;
}

/** A new task without a node keeps its place in the update's parallelism. @returns notes */
function* update(
  trial: Trial,
  service: Service,
  outdated: readonly Instance[],
  rounds: number,
): Sliced<readonly string[]> {
  if (outdated.length === 0) {
    return [];
  }
  const { parallelism, order: asked } = updateConfig(service);
  const order = outdated.some((one) => liveTasks(one).every((task) => trial.mayOverlap(task)))
    ? asked
    : 'stop-first';
  const idle = yield* filtered(outdated, (one) => !isServing(one));
  const queue = idle.concat(yield* filtered(outdated, isServing));
  const untried = queue.splice(MAX_NEW_TASKS).length;
  const atOnce = parallelism || Infinity;
  let stuck: readonly Replaced[] = [];
  for (let round = 0; round < rounds && stuck.length < atOnce && queue.length > 0; round += 1) {
    const batch = queue.splice(0, atOnce - stuck.length).map((one) => ({ ...one, old: liveTasks(one) }));
    stuck = yield* trial.replace([...stuck, ...batch], order);
  }
  const stalls = stuck.length >= atOnce;
  trial.giveUp([...stuck, ...(stalls ? queue.filter((one) => liveTasks(one).some(isUnassigned)) : [])]);
  const pace = `The update replaces ${counted(outdated.length, 'task')}, ${parallelism || 'all'} at a time, ${order}.`;
  const left = queue.length + untried;
  if (left === 0) {
    return [pace];
  }
  return [
    pace,
    stalls
      ? `It would stall, with ${counted(left, 'task')} not yet touched.`
      : `The last ${left} were not tried.`,
  ];
}
