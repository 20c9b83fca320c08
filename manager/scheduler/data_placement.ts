// Finds a node for a replica whose volume has no home: a cache, or one of several replicas that use the same name.
// A plain volume is on one node, so a replica that starts elsewhere finds an empty
// one. It goes to the node where its slot ran before, or to one with an unused volume of the name, unless another replica
// is there.
import type { Id } from '../../shared/model/meta.ts';
import type { Task } from '../../shared/model/task.ts';
import { taskStateRank } from '../../shared/model/task.ts';
import { absence, type DataVolume, dataVolumes, ranWithData } from '../../shared/task_volumes.ts';
import type { ReadView } from '../store/api.ts';
import type { VolumePlaces } from '../store/volume_places.ts';
import { explain, type Filter, NO_NODE, refusal } from './filters.ts';
import type { Demand } from './group.ts';
import type { NodeResources } from './node_resources.ts';
import type { NodeEntry } from './node_entry.ts';

const RUNNING = taskStateRank('running');

export interface DataSources {
  readonly view: ReadView;
  readonly resources: NodeResources;
  readonly places: VolumePlaces;
  /** The store's time. Absent in a forecast, which waits for nothing. */
  readonly storeNow?: number;
}

/** What all tasks of one group have in common. */
export interface Terms {
  readonly demand: Demand;
  readonly filters: readonly Filter[];
  readonly now: number;
}

export interface Wait {
  readonly explanation: string;
  /** For `TaskStatus.errorCode`. */
  readonly code?: string;
  /** Try again after this time, even if nothing changes. */
  readonly retryInMs?: number;
}

export type DataNode =
  | { readonly kind: 'home'; readonly entry: NodeEntry }
  /** The node with the data is away and the volume has the label to wait, or the slot's old task must end there first. */
  | ({ readonly kind: 'waits' } & Wait)
  | { readonly kind: 'anywhere' };

/** Nodes that have a volume and got no task of the group yet. Each node is tried once for a group. */
interface Unclaimed {
  readonly usable: NodeEntry[];
  readonly absent: NodeEntry[];
}

const ANYWHERE: DataNode = { kind: 'anywhere' };

/** Serves the tasks of one group in one pass. It sees what is booked in between. */
export class DataPlacement {
  private readonly on: DataSources;
  private readonly demand: Demand;
  private readonly filters: readonly Filter[];
  private readonly now: number;
  private readonly unclaimed = new Map<string, Unclaimed>();
  private isNewService: boolean | undefined;

  constructor(sources: DataSources, group: Terms) {
    this.on = sources;
    this.demand = group.demand;
    this.filters = group.filters;
    this.now = group.now;
  }

  find(task: Task): DataNode {
    const volumes = dataVolumes(task);
    if (volumes.length === 0) {
      return ANYWHERE;
    }
    const slot = this.on.view.tasksBySlot(task.serviceId, task.slot);
    const before = ranWithData(task, volumes, slot).filter(({ nodeId }) => this.mayHave(nodeId, volumes));
    for (const { nodeId } of before) {
      const entry = this.on.resources.get(nodeId);
      const fit = entry === undefined ? 'no' : this.fit(entry, task, slot);
      if (entry !== undefined && fit !== 'no') {
        return fit === 'now'
          ? { kind: 'home', entry }
          : { kind: 'waits', explanation: explain(this.filters, this.demand, [entry]) ?? NO_NODE };
      }
    }
    const { usable, absent } = this.unclaimedWith(volumes);
    while (usable.length > 0) {
      const entry = usable.shift();
      if (entry !== undefined && this.fit(entry, task, []) === 'now') {
        return { kind: 'home', entry };
      }
    }
    const last = before[0] === undefined ? undefined : this.on.resources.get(before[0].nodeId);
    return this.waitFor(last ?? (absent.length > 0 && this.isNew() ? absent.shift() : undefined), volumes);
  }

  private waitFor(home: NodeEntry | undefined, volumes: readonly DataVolume[]): DataNode {
    const waiting = volumes.find(({ waits }) => waits);
    const reason = home && absence(home.node);
    if (home === undefined || reason === undefined || waiting === undefined) {
      return ANYWHERE;
    }
    const name = home.node.description?.hostname ?? home.node.id;
    return {
      kind: 'waits',
      explanation: `no suitable node (volume ${waiting.name} has its data on ${name}, which is ${reason})`,
    };
  }

  /**
   * `soon`: a port of the host is free when the slot's old task has ended.
   * @param slot tasks of the same slot. The new one replaces them, so what they hold on the node does not count.
   */
  private fit(entry: NodeEntry, task: Task, slot: readonly Task[]): 'now' | 'soon' | 'no' {
    const replaced = slot.filter(({ id, nodeId }) => id !== task.id && nodeId === entry.node.id);
    const wanted = replaced.filter(({ desiredState }) => taskStateRank(desiredState) <= RUNNING);
    const isFree = (): boolean => refusal(this.filters, this.demand, entry) === undefined;
    if (
      entry.serviceLoad(this.demand.serviceId) > wanted.length ||
      entry.penalty(this.demand, this.now) > 0 ||
      !without(entry, replaced, isFree)
    ) {
      return 'no';
    }
    if (isFree()) {
      return 'now';
    }
    // A `ready` task starts when the others have ended, so memory and processors are free by then. Ports are taken earlier.
    const startsLater = task.desiredState === 'ready';
    return entry.holdsAny(this.demand.hostPorts) ? 'soon' : startsLater ? 'now' : 'no';
  }

  /** False if the volume was removed there. A node that has not reported its volumes may have it. */
  private mayHave(nodeId: Id, volumes: readonly DataVolume[]): boolean {
    const { places } = this.on;
    return places.count(nodeId) === undefined || volumes.some(({ name }) => places.get(nodeId, name));
  }

  /** Those used last come first. */
  private unclaimedWith(volumes: readonly DataVolume[]): Unclaimed {
    const key = volumes.map(({ name }) => name).join('/');
    const known = this.unclaimed.get(key);
    if (known !== undefined) {
      return known;
    }
    const usedAt = new Map<NodeEntry, number>();
    for (const { name } of volumes) {
      for (const nodeId of this.on.places.nodesWith(name)) {
        const entry = this.on.resources.get(nodeId);
        if (entry !== undefined && entry.serviceLoad(this.demand.serviceId) === 0) {
          const volume = this.on.places.get(nodeId, name);
          usedAt.set(entry, Math.max(usedAt.get(entry) ?? 0, volume?.usedAt ?? 0));
        }
      }
    }
    const entries = [...usedAt].sort((a, b) => b[1] - a[1]).map(([entry]) => entry);
    const found = {
      usable: entries.filter(({ node }) => absence(node) === undefined),
      absent: entries.filter(({ node }) => absence(node) !== undefined),
    };
    this.unclaimed.set(key, found);
    return found;
  }

  /** A replica that is added to a running service has no data to wait for. */
  private isNew(): boolean {
    this.isNewService ??= this.on.view
      .tasksByService(this.demand.serviceId)
      .every(({ status }) => status.container === undefined);
    return this.isNewService;
  }
}

/** Runs `look` as if these tasks held nothing on the node. */
export function without<Found>(entry: NodeEntry, tasks: readonly Task[], look: () => Found): Found {
  const [first, ...rest] = tasks;
  return first === undefined ? look() : entry.without(first.id, () => without(entry, rest, look));
}
