// Plays a change of a service on a copy of the scheduler's bookings, for `--dry-run`. The orchestrator's own functions choose
// the tasks, and the scheduler's place them. It assumes that every placed task starts. Pure.
import { counted } from '../../shared/amount_text.ts';
import { isDirty } from '../../shared/model/dirty_task.ts';
import { isJob, isPerNode } from '../../shared/model/job.ts';
import type { Service, ServiceMode } from '../../shared/model/service.ts';
import { isTerminal, type Task } from '../../shared/model/task.ts';
import type { Forecast } from '../../shared/protocol/advice.ts';
import { canaryRoom } from '../orchestrator/canary.ts';
import { chooseNodes } from '../orchestrator/global.ts';
import { groupInstances, type Instance, isUnassigned, isWanted } from '../orchestrator/instance.ts';
import { chooseSlots } from '../orchestrator/replicated.ts';
import { updateConfig } from '../orchestrator/update.ts';
import type { DataSources } from '../scheduler/data_placement.ts';
import { unmetDependency } from '../scheduler/start_order.ts';
import { type Place, type Replaced, Trial } from './trial.ts';

/** New tasks that are played, and looks at a node in the rounds of an update. Both keep the leader's event loop free. */
const MAX_NEW_TASKS = 5_000;
const MAX_NODE_LOOKS = 100_000;
const MAX_ROUNDS = 1_000;

export function forecast(service: Service, sources: DataSources, now: number): Forecast {
  const trial = new Trial(service, sources, now);
  const { keep, drop, missing, unplayed } = choose(service, sources);
  trial.stop(drop.flatMap(liveTasks));
  const nodeOf = (id: string) => sources.resources.get(id)?.node;
  const isOutdated = (task: Task) => isDirty(service, task, nodeOf);
  const outdated = new Set(keep.filter((one) => hasOnly(currentTasks(one), isOutdated)));
  const current = keep.filter((one) => !outdated.has(one));
  // After an update that paused, an instance may have a task of each version. The current one stays.
  trial.stop(current.flatMap(liveTasks).filter(isOutdated));
  const unplaced = current.filter((one) =>
    liveTasks(one).some((task) => isUnassigned(task) && !isOutdated(task)),
  );
  trial.giveUp(trial.start([...unplaced.slice(0, MAX_NEW_TASKS), ...missing]));
  const rounds = Math.min(MAX_ROUNDS, MAX_NODE_LOOKS / [...sources.resources.nodes()].length);
  const notes = [
    ...(isJob(service.spec.mode) ? ["These are the first tasks of the job's next run."] : []),
    ...(unplayed > 0 ? [`${counted(unplayed, 'more new task')} would follow. They were not tried.`] : []),
    ...update(trial, service, [...outdated], rounds),
    ...canaryNotes(service, current.length + missing.length, outdated.size),
  ];
  const result = trial.result();
  const hold = unmetDependency(service.spec, sources.view);
  if (hold !== undefined && result.nodes.some(({ started }) => started > 0)) {
    notes.push(`New tasks would be pending at first, ${hold.reason}.`);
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

function choose(service: Service, { view, resources }: DataSources) {
  const { mode } = service.spec;
  const all = groupInstances(view.tasksByService(service.id), isPerNode(mode));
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
      unplayed: 0,
    };
  }
  const { keep, drop } = chooseSlots(present.values(), slotsOf(mode));
  const taken = new Set(keep.map(({ slot }) => slot));
  const wanted = slotsOf(mode) - keep.length;
  const missing: Place[] = [];
  for (let slot = 1; missing.length < Math.min(wanted, MAX_NEW_TASKS); slot += 1) {
    if (!taken.has(slot)) {
      missing.push({ slot, nodeId: '' });
    }
  }
  return { keep, drop: [...drop, ...replaced], missing, unplayed: wanted - missing.length };
}

function slotsOf(mode: ServiceMode): number {
  if (mode.kind === 'replicated-job') {
    return Math.min(mode.maxConcurrent || Infinity, mode.totalCompletions);
  }
  return mode.kind === 'replicated' ? mode.replicas : 0;
}

/** A new task without a node keeps its place in the update's parallelism. @returns notes */
function update(
  trial: Trial,
  service: Service,
  outdated: readonly Instance[],
  rounds: number,
): readonly string[] {
  if (outdated.length === 0) {
    return [];
  }
  const { parallelism, order } = updateConfig(service);
  const queue = outdated.toSorted((a, b) => Number(isServing(a)) - Number(isServing(b)) || a.slot - b.slot);
  const unplayed = queue.splice(MAX_NEW_TASKS).length;
  const atOnce = parallelism || Infinity;
  let stuck: readonly Replaced[] = [];
  for (let round = 0; round < rounds && stuck.length < atOnce && queue.length > 0; round += 1) {
    const batch = queue.splice(0, atOnce - stuck.length).map((one) => ({ ...one, old: liveTasks(one) }));
    stuck = trial.replace([...stuck, ...batch], order);
  }
  const stalls = stuck.length >= atOnce;
  trial.giveUp([...stuck, ...(stalls ? queue.filter((one) => liveTasks(one).some(isUnassigned)) : [])]);
  const pace = `The update replaces ${counted(outdated.length, 'task')}, ${parallelism || 'all'} at a time, ${order}.`;
  const left = queue.length + unplayed;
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
