// The tasks that are placed on one network, with their endpoints by service. It reads only the tasks that it is told of, so
// a change costs the same among ten thousand replicas as among ten. views.ts knows which changes concern a task.
import type { Sliced } from '../../../shared/async/slices.ts';
import { adjust } from '../../../shared/model/counts.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Network } from '../../../shared/model/networks/network.ts';
import { same } from '../../../shared/model/same.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { ViewEndpoint } from '../../../shared/model/networks/view.ts';
import type { ReadView } from '../../store/api.ts';
import type { PlainContainer } from './container_endpoints.ts';
import { endpointOf, isPlaced, withoutLength } from './task_endpoint.ts';

/** Sorting so many into their lists takes about a slice. */
const EDITS_AT_ONCE = 1_000;

/** New endpoints by task id. Undefined removes one. */
type Edits = Map<Id, ViewEndpoint | undefined>;

export class NetworkMembers {
  private readonly network: Network;
  /** Tasks that must be read from the store. */
  private readonly stale = new Set<Id>();
  /** Services whose tasks must all be read. */
  private readonly staleServices = new Set<Id>();
  /** True until all tasks of the network have been marked once. */
  private isNew = true;
  private readonly placed = new Map<Id, Task>();
  private readonly countByNode = new Map<Id, number>();
  private readonly countByAddress = new Map<string, number>();
  private readonly claims = new Map<Id, PlainContainer>();
  private readonly byService = new Map<Id, readonly ViewEndpoint[]>();
  private readonly edits = new Map<Id, Edits>();

  /** @param network only its id and whether it is the ingress network count, and these never change */
  constructor(network: Network) {
    this.network = network;
  }

  get isIngress(): boolean {
    return this.network.spec.ingress;
  }

  /** The nodes that have a placed task. */
  get nodeIds(): Iterable<Id> {
    return this.countByNode.keys();
  }

  /** In the order of task ids. A list that has not changed stays the same object, and so do its endpoints. */
  get endpointsByService(): ReadonlyMap<Id, readonly ViewEndpoint[]> {
    return this.byService;
  }

  /** The plain containers that have an endpoint. */
  get containers(): readonly PlainContainer[] {
    return [...this.claims.values()];
  }

  /** True when a placed task has the address. */
  uses(address: string): boolean {
    return this.countByAddress.has(address);
  }

  mark(taskId: Id): void {
    this.stale.add(taskId);
  }

  markService(serviceId: Id): void {
    this.staleServices.add(serviceId);
  }

  /** Does most of the work of the next `refresh`. Commits may come in between. */
  *readAhead(view: ReadView): Sliced<void> {
    this.findStale(view);
    for (const [at, taskId] of [...this.stale].entries()) {
      this.read(view, taskId);
      if ((at + 1) % EDITS_AT_ONCE === 0) {
        this.applyEdits();
      }
      yield;
    }
  }

  /** The getters are true only after this, until the next commit. */
  refresh(view: ReadView): this {
    this.findStale(view);
    for (const taskId of this.stale) {
      this.read(view, taskId);
    }
    this.applyEdits();
    return this;
  }

  private findStale(view: ReadView): void {
    const mark = ({ id }: Task) => this.mark(id);
    if (this.isNew) {
      view.tasksByNetwork(this.network.id).forEach(mark);
      this.isNew = false;
    }
    for (const serviceId of this.staleServices) {
      view.tasksByService(serviceId).forEach(mark);
      this.staleServices.delete(serviceId);
    }
  }

  private applyEdits(): void {
    for (const [serviceId, edits] of this.edits) {
      const endpoints = edited(this.byService.get(serviceId) ?? [], edits);
      if (endpoints.length > 0) {
        this.byService.set(serviceId, endpoints);
      } else {
        this.byService.delete(serviceId);
      }
    }
    this.edits.clear();
  }

  private read(view: ReadView, taskId: Id): void {
    this.stale.delete(taskId);
    const before = this.placed.get(taskId);
    if (before !== undefined) {
      this.placed.delete(taskId);
      this.count(before, -1);
      this.put(before, undefined);
    }
    const task = view.get('task', taskId);
    const isOn = task?.networks.some(({ networkId }) => networkId === this.network.id);
    if (task !== undefined && isOn && isPlaced(task)) {
      this.placed.set(taskId, task);
      this.count(task, 1);
      this.put(task, endpointOf(view, this.network, task));
    }
  }

  private count({ nodeId, networks }: Task, step: number): void {
    adjust(this.countByNode, nodeId, step);
    for (const address of networks.find(({ networkId }) => networkId === this.network.id)?.addresses ?? []) {
      adjust(this.countByAddress, withoutLength(address), step);
    }
  }

  private put(task: Task, endpoint: ViewEndpoint | undefined): void {
    if (task.work !== 'address-claim') {
      const edits: Edits = this.edits.get(task.serviceId) ?? new Map();
      this.edits.set(task.serviceId, edits.set(task.id, endpoint));
    } else if (endpoint === undefined) {
      this.claims.delete(task.id);
    } else {
      this.claims.set(task.id, { task, endpoint });
    }
  }
}

/** Copies the other endpoints without reading them, because each read would miss the processor's cache. */
function edited(before: readonly ViewEndpoint[], edits: Edits): readonly ViewEndpoint[] {
  const after: ViewEndpoint[] = [];
  let at = 0;
  let isChanged = false;
  for (const taskId of [...edits.keys()].sort()) {
    const place = placeOf(before, taskId, at);
    for (; at < place; at += 1) {
      after.push(before[at] as ViewEndpoint);
    }
    const [known, wanted] = [before[at]?.taskId === taskId ? before[at] : undefined, edits.get(taskId)];
    if (!same(known, wanted)) {
      isChanged = true;
      at += Number(known !== undefined);
      if (wanted !== undefined) {
        after.push(wanted);
      }
    }
  }
  return isChanged ? after.concat(before.slice(at)) : before;
}

/** The first place from `from` on whose id is not less. */
function placeOf(endpoints: readonly ViewEndpoint[], taskId: Id, from: number): number {
  let [low, high] = [from, endpoints.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((endpoints[middle]?.taskId ?? '') < taskId) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}
