// The calls on tasks. They only read, because the orchestrator creates and ends tasks.
import { isContainerTask, type Task, type TaskState } from '../../shared/model/task.ts';
import { TASK_STATES } from '../../shared/model/task.ts';
import { isDirty } from '../../shared/model/dirty_task.ts';
import type { Filters, ListRequest, Reference } from '../../shared/protocol/control.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import type { ReadView } from '../store/api.ts';
import type { VolumePlaces } from '../store/volume_places.ts';
import type { CallRunner } from './call_runner.ts';
import { withDataNote } from './data_notes.ts';
import { listTooLong } from './errors.ts';
import { compileFilters, type FilterRules, idRule, labelRule } from './filters.ts';
import { resolve, tryResolve } from './reference.ts';

/** A slice takes a few milliseconds, and fits a message even if each task has 100 KB. */
const SLICE_TASKS = 128;

export class TaskCalls {
  private readonly calls: CallRunner;
  private readonly volumes: VolumePlaces;

  constructor(calls: CallRunner, volumes: VolumePlaces) {
    this.calls = calls;
    this.volumes = volumes;
  }

  list(
    { filters, most = Number.POSITIVE_INFINITY }: ListRequest & { readonly most?: number },
    context: CallContext,
  ): Promise<readonly Task[]> {
    return this.calls.read(context, (view) => {
      const tasks: Task[] = [];
      for (const task of matching(view, filters)) {
        if (tasks.length >= most) {
          throw listTooLong(most);
        }
        tasks.push(withDataNote(task, view, this.volumes));
      }
      return tasks;
    });
  }

  /** Tasks are immutable, so the references are a snapshot. Only the encoding takes long. */
  async *stream({ filters }: ListRequest, context: CallContext): AsyncGenerator<readonly Task[]> {
    const tasks = await this.calls.read(context, (view) => [...matching(view, filters)]);
    for (let from = 0; from < tasks.length; from += SLICE_TASKS) {
      const slice = tasks.slice(from, from + SLICE_TASKS);
      yield slice.map((task) => withDataNote(task, this.calls.store.view, this.volumes));
    }
  }

  get(request: Reference, context: CallContext): Promise<Task> {
    return this.calls.read(context, (view) =>
      withDataNote(resolve(view, 'task', request.ref), view, this.volumes),
    );
  }
}

function* matching(view: ReadView, asked: Filters): Generator<Task> {
  const filters = lowerCaseStates(asked);
  const matches = compileFilters(filters, rules(view, filters));
  const isShown = shownBy(filters);
  for (const task of candidates(view, filters)) {
    if (isShown(task) && matches(task)) {
      yield task;
    }
  }
}

/** Tasks that only hold addresses for plain containers are listed if the request filters by runtime, as in Docker. */
function shownBy(filters: Filters): (task: Task) => boolean {
  return (filters['runtime'] ?? []).length === 0 ? isContainerTask : () => true;
}

/**
 * A service or node is given by id, name or prefix. If it does not exist, the request fails, as in Docker. A network is
 * given by id. Docker has no such filter.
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
  if (view.tasksByService(ref).length > 0) {
    return ref;
  }
  return tryResolve(view, 'service', ref)?.id ?? resolve(view, 'service', ref).id;
}

/** Uses an index if a filter allows it, because a cluster has many tasks and a service or node has few. */
function candidates(view: ReadView, filters: Filters): Iterable<Task> {
  const [service, ...otherServices] = filters['service'] ?? [];
  if (service !== undefined && otherServices.length === 0) {
    return view.tasksByService(serviceId(view, service));
  }
  const [node, ...otherNodes] = filters['node'] ?? [];
  if (node !== undefined && otherNodes.length === 0) {
    return view.tasksByNode(resolve(view, 'node', node).id);
  }
  const [network, ...otherNetworks] = filters['network'] ?? [];
  if (network !== undefined && otherNetworks.length === 0) {
    return view.tasksByNetwork(network);
  }
  return view.all('task');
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
