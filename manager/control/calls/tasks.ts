// The calls on tasks. They only read, because the orchestrator creates and ends tasks.
import { begunInFreeTurn } from '../../../shared/async/slices.ts';
import { taskContainerId } from '../../../shared/ids.ts';
import { isContainerTask, type Task, type TaskState } from '../../../shared/model/task.ts';
import { TASK_STATES } from '../../../shared/model/task.ts';
import { isDirty } from '../../../shared/model/dirty_task.ts';
import type { TaskExplanation } from '../../../shared/protocol/advice.ts';
import type { Filters, ListRequest, Page, Reference } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { ListedTask } from '../../../shared/protocol/task_stream.ts';
import type { Range, ReadView } from '../../store/api.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { taskWeight } from '../../store/commit/weight.ts';
import type { CallRunner, PlacementAdvisor } from '../call_runner.ts';
import { dataNoter } from './data_notes.ts';
import { invalid, listTooLong } from '../errors.ts';
import { compileFilters, type FilterRules, idRule, labelRule } from '../filters.ts';
import { resolve, tryResolve } from '../reference.ts';
import { joined, slicesOf } from '../pages.ts';
import { TaskFamilies } from './task_families.ts';

/** Their tasks are read in one turn. */
const MAX_SLOTS = 1_000;
/** Tells a slot's number from a node's id, which is longer. */
const SLOT_NUMBER = /^[1-9]\d{0,14}$/;
/** So many are read and sorted in a few milliseconds. */
const FEW_TASKS = 4_000;
/** Estimated bytes. A heavier list takes too long to encode in one turn. */
const SHORT_LIST_WEIGHT = 8 * 1024 * 1024;

export class TaskCalls {
  private readonly calls: CallRunner;
  private readonly volumes: VolumePlaces;
  private readonly advisor: PlacementAdvisor;

  constructor(calls: CallRunner, volumes: VolumePlaces, advisor: PlacementAdvisor) {
    this.calls = calls;
    this.volumes = volumes;
    this.advisor = advisor;
  }

  async list(
    { most = Number.POSITIVE_INFINITY, ...request }: ListRequest & Page & { readonly most?: number },
    context: CallContext,
  ): Promise<readonly Task[]> {
    const limit = Math.min(request.limit ?? Number.POSITIVE_INFINITY, most + 1);
    const tasks = await joined(this.slices({ ...request, limit }, context));
    const isHeavy = () => tasks.reduce((sum, task) => sum + taskWeight(task), 0) > SHORT_LIST_WEIGHT;
    if (tasks.length > most || (Number.isFinite(most) && isHeavy())) {
      throw listTooLong(most);
    }
    return tasks;
  }

  async *stream(
    request: ListRequest & Page & { readonly takesFamilies?: boolean },
    context: CallContext,
  ): AsyncGenerator<readonly ListedTask[]> {
    const families = new TaskFamilies(request);
    for await (const slice of this.slices(request, context)) {
      yield* families.messagesOf(slice);
    }
  }

  private async *slices(request: ListRequest & Page, context: CallContext): AsyncGenerator<readonly Task[]> {
    const { store, clock } = this.calls;
    const filters = lowerCaseStates(request.filters);
    const slices = await this.calls.read(context, (view) => {
      const matches = compileFilters(filters, rules(view, filters));
      const isShown = shownBy(filters);
      const { after = '' } = request;
      const few = tasksInSlots(view, filters) ?? tasksOfSeveral(view, filters);
      const tasks =
        few?.filter(({ id }) => id > after).sort((one, other) => (one.id < other.id ? -1 : 1)) ??
        store.scan('task', { after, within: indexFor(view, filters) });
      return slicesOf(tasks, (task) => isShown(task) && matches(task), request, clock);
    });
    const withNote = dataNoter(store.view, this.volumes, store.timeOfDay());
    for await (const slice of slices) {
      yield slice.map(withNote);
    }
  }

  async explain({ ref }: Reference, context: CallContext): Promise<TaskExplanation> {
    const { clock, store } = this.calls;
    const task = await this.calls.read(context, (view) => resolve(view, 'task', ref));
    // The calls of many clients may begin together.
    return begunInFreeTurn(clock, async () => this.advisor.explain(task, store.view));
  }

  get(request: Reference, context: CallContext): Promise<Task> {
    return this.calls.read(context, (view) =>
      dataNoter(view, this.volumes, this.calls.store.timeOfDay())(resolve(view, 'task', request.ref)),
    );
  }
}

/** Tasks that only hold addresses for plain containers are listed if the request filters by runtime, as in Docker. */
function shownBy(filters: Filters): (task: Task) => boolean {
  return (filters['runtime'] ?? []).length === 0 ? isContainerTask : () => true;
}

/**
 * A service or node is given by id, name or prefix. If it does not exist, the request fails, as in Docker. Docker lacks
 * the filters `network` (an id), `slot` (see `tasksInSlots`) and `container` (the beginning of an id).
 */
function rules(view: ReadView, filters: Filters): FilterRules<Task> {
  const services = new Map((filters['service'] ?? []).map((ref) => [ref, serviceId(view, ref)]));
  const nodes = new Map((filters['node'] ?? []).map((ref) => [ref, resolve(view, 'node', ref).id]));
  return {
    id: idRule,
    name: { test: (task, value) => task.name.startsWith(value) },
    label: labelRule((task) => task.labels),
    service: { test: (task, value) => task.serviceId === services.get(value) },
    node: { test: (task, value) => task.nodeId === nodes.get(value) },
    network: { test: (task, value) => task.networks.some(({ networkId }) => networkId === value) },
    // Only tasks of these slots are read.
    slot: { test: () => true },
    container: { test: (task, value) => taskContainerId(task.id).startsWith(value) },
    'desired-state': {
      test: (task, value) => task.desiredState === value,
      values: TASK_STATES satisfies readonly TaskState[],
    },
    '_up-to-date': {
      test: (task, value) => isUpToDate(view, task) === (value === 'true'),
      values: ['true', 'false'],
    },
    runtime: {
      test: (task, value) => value === (task.work === 'container' ? 'container' : 'attachment'),
      values: ['container', 'plugin', 'attachment'],
    },
  };
}

/** Tasks exist a little longer than their service, and can still be listed by its id. */
function serviceId(view: ReadView, ref: string): string {
  if (view.taskCounts(ref).all > 0) {
    return ref;
  }
  return tryResolve(view, 'service', ref)?.id ?? resolve(view, 'service', ref).id;
}

/** A slot is given as a service's id, a dot, and a number. A node's id is the slot of a global service. */
function tasksInSlots(view: ReadView, { slot: slots = [] }: Filters): Task[] | undefined {
  if (slots.length === 0) {
    return undefined;
  }
  if (slots.length > MAX_SLOTS) {
    throw invalid(`invalid filter 'slot': give at most ${MAX_SLOTS} values`);
  }
  return [...new Set(slots)].flatMap((value) => {
    const [service, slot, ...rest] = value.split('.');
    if (!service || !slot || rest.length > 0) {
      throw invalid(`invalid filter 'slot=${value}': use SERVICE_ID.SLOT`);
    }
    return view.tasksBySlot(service, SLOT_NUMBER.test(slot) ? Number(slot) : slot);
  });
}

/** The tasks of several nodes or services. Undefined if the filters name at most one, or if the tasks are many. */
function tasksOfSeveral(view: ReadView, { node = [], service = [] }: Filters): Task[] | undefined {
  if (node.length > 1) {
    const tasks: Task[] = [];
    for (const id of new Set(node.map((ref) => resolve(view, 'node', ref).id))) {
      const ofNode = view.tasksByNode(id);
      if (tasks.length + ofNode.length > FEW_TASKS) {
        return undefined;
      }
      tasks.push(...ofNode);
    }
    return tasks;
  }
  const ids = [...new Set(service.map((ref) => serviceId(view, ref)))];
  const count = ids.reduce((sum, id) => sum + view.taskCounts(id).all, 0);
  return service.length > 1 && count <= FEW_TASKS ? ids.flatMap((id) => view.tasksByService(id)) : undefined;
}

/** Uses an index if a filter allows it, because a cluster has many tasks and a service or node has few. */
function indexFor(view: ReadView, filters: Filters): Range['within'] {
  const [service, node, network, state] = ['service', 'node', 'network', 'desired-state'].map((name) =>
    filters[name]?.length === 1 ? filters[name][0] : undefined,
  );
  if (node !== undefined) {
    return { index: 'node', key: resolve(view, 'node', node).id };
  }
  if (service !== undefined) {
    return { index: 'service', key: serviceId(view, service) };
  }
  if (network !== undefined) {
    return { index: 'network', key: network };
  }
  return state === undefined ? undefined : { index: 'desiredState', key: state };
}

export function isUpToDate(view: ReadView, task: Task): boolean {
  const service = view.get('service', task.serviceId);
  return service !== undefined && !isDirty(service, task, (nodeId) => view.get('node', nodeId));
}

function lowerCaseStates(filters: Filters): Filters {
  const states = filters['desired-state'];
  return states === undefined
    ? filters
    : { ...filters, 'desired-state': states.map((state) => state.toLowerCase()) };
}
