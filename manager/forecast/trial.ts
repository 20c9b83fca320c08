// The tasks of one service on a copy of the scheduler's bookings. It counts what stops, starts and finds no node.
import type { Sliced } from '../../shared/async/slices.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Service, UpdateOrder } from '../../shared/model/service.ts';
import { PASSING_WAIT, type Task } from '../../shared/model/task.ts';
import { WAITS_FOR_DATA } from '../../shared/model/volumes/volume.ts';
import type { Forecast } from '../../shared/protocol/advice.ts';
import { tieOf } from '../data/homes/claims.ts';
import { isUnassigned } from '../orchestrator/plan/instance.ts';
import { newTask } from '../orchestrator/plan/new_task.ts';
import type { DataSources, Wait } from '../scheduler/data_placement.ts';
import { TASKS_PER_PASS } from '../scheduler/waiting.ts';
import { hostnameOf, verdicts, weigh } from '../scheduler/explanation.ts';
import { filtersFor, refusal } from '../scheduler/filters.ts';
import { type Demand, demandOf } from '../scheduler/group.ts';
import type { NodeEntry } from '../scheduler/node_entry.ts';
import { blockerOf, confirmNode, placeGroup } from '../scheduler/placement.ts';

/** An old task may become the only obstacle to its successor after others have moved. So waiting tasks get further passes. */
const PASSES = 3;

/** A slot, or the node of a global service's task. */
export interface Place {
  readonly slot: number;
  readonly nodeId: Id;
}

export interface Replaced extends Place {
  readonly old: readonly Task[];
}

export class Trial {
  private readonly service: Service;
  private readonly sources: DataSources;
  private readonly now: number;
  private readonly counts = new Map<Id, { before: number; stopped: number; started: number }>();
  private readonly waiting: Place[] = [];
  private readonly stopped = new Set<Id>();
  private obstacle: Wait = { explanation: '' };

  /** @param sources with a copy of the bookings */
  constructor(service: Service, sources: DataSources, now: number) {
    this.service = service;
    this.sources = sources;
    this.now = now;
    for (const entry of sources.resources.nodes()) {
      this.counts.set(entry.node.id, { before: entry.serviceLoad(service.id), stopped: 0, started: 0 });
    }
  }

  /** False if the task must end before its successor starts. */
  mayOverlap(task: Task): boolean {
    return tieOf(this.sources.view, task, this.service.spec)?.mayOverlap !== false;
  }

  stop(tasks: readonly Task[]): void {
    for (const { id, nodeId } of tasks) {
      if (this.sources.resources.get(nodeId)?.release(id)) {
        this.stopped.add(id);
        this.count(nodeId, 'stopped');
      }
    }
  }

  /** @returns the places whose task found no node */
  *start<P extends Place>(places: readonly P[]): Sliced<readonly P[]> {
    const left: P[] = [];
    for (let from = 0; from < places.length; from += TASKS_PER_PASS) {
      left.push(...this.place(places.slice(from, from + TASKS_PER_PASS)));
      yield;
    }
    return left;
  }

  private place<P extends Place>(places: readonly P[]): readonly P[] {
    const { resources } = this.sources;
    const tasks = new Map(places.map((place) => [this.taskFor(place), place]));
    const plans =
      places[0]?.slot === 0
        ? Array.from(tasks.keys(), (task) => confirmNode(resources, task))
        : [placeGroup(resources, [...tasks.keys()], this.now, this.sources, this.service)];
    for (const { assignments, unplaced } of plans) {
      this.obstacle = this.waiting.length === 0 ? (unplaced[0] ?? this.obstacle) : this.obstacle;
      for (const { task, nodeId } of assignments) {
        this.count(nodeId, 'started');
        tasks.delete(task);
      }
    }
    return [...tasks.values()];
  }

  /**
   * The scheduler sees a new task while the old one still holds its resources, and once more when that has stopped.
   * @returns the places whose task found no node
   */
  *replace(places: readonly Replaced[], order: UpdateOrder): Sliced<readonly Replaced[]> {
    let left = places;
    for (let pass = 0; pass < PASSES && left.length > 0; pass += 1) {
      left = yield* this.pass(left, order);
    }
    return left;
  }

  private *pass(places: readonly Replaced[], order: UpdateOrder): Sliced<readonly Replaced[]> {
    const { resources } = this.sources;
    const servesOn = ({ status }: Task) => order === 'start-first' && status.state === 'running';
    for (const task of places
      .flatMap(({ old }) => old)
      .filter((task) => !servesOn(task) && !isUnassigned(task) && !this.stopped.has(task.id))) {
      resources.get(task.nodeId)?.book(task, false);
    }
    const left = [...(yield* this.start(places))];
    const waits = new Set(left);
    for (const place of places) {
      const isDue = !waits.has(place) || blockerOf(resources, this.taskFor(place), place.old) !== undefined;
      this.stop(place.old.filter((task) => isDue || !servesOn(task)));
      yield;
    }
    // Each old task that stops may make room for one more. Trying only so many keeps the cost linear.
    for (let room = places.length; room > 0;) {
      const tried = left.splice(0, room);
      const failed = new Set(yield* this.start(tried));
      this.stop(tried.flatMap((place) => (failed.has(place) ? [] : place.old)));
      left.push(...failed);
      room = tried.length - failed.size;
    }
    return left;
  }

  giveUp(places: readonly Place[]): void {
    this.waiting.push(...places);
  }

  result(): Omit<Forecast, 'notes'> {
    const entries = [...this.sources.resources.nodes()];
    const nodes = entries.flatMap(({ node }) => {
      const count = this.counts.get(node.id);
      return count === undefined || count.before + count.started === 0
        ? []
        : [{ nodeId: node.id, hostname: hostnameOf(node), ...count }];
    });
    const [first] = this.waiting;
    if (first === undefined) {
      return { nodes, waiting: 0, obstacle: '', refusals: [], omittedRefusals: 0 };
    }
    const demand = demandOf(this.taskFor(first));
    const own = new Set(this.waiting.map(({ nodeId }) => nodeId));
    const weighed = weigh(
      demand,
      entries.filter(({ node }) => first.slot > 0 || own.has(node.id)),
    );
    const refusals = verdicts(weighed, demand, this.now);
    return {
      nodes,
      waiting: this.waiting.length,
      obstacle: this.obstacle.explanation,
      obstacleKind: kindOf(
        this.obstacle,
        demand,
        weighed.map(({ entry }) => entry),
      ),
      refusals,
      omittedRefusals: weighed.length - refusals.length,
    };
  }

  private count(nodeId: Id, what: 'stopped' | 'started'): void {
    const count = this.counts.get(nodeId);
    if (count !== undefined) {
      count[what] += 1;
    }
  }

  /** With the ports that the allocator would copy into it. */
  private taskFor({ slot, nodeId }: Place): Task {
    const { service, now } = this;
    const task = newTask(service, undefined, {
      id: `trial-${slot}${nodeId}`,
      slot,
      nodeId,
      desiredState: 'running',
      now,
    });
    const spec = service.spec.endpoint;
    return spec === undefined ? task : { ...task, endpoint: { spec, ports: spec.ports, virtualIps: [] } };
  }
}

function kindOf(
  { code }: Wait,
  demand: Demand,
  entries: readonly NodeEntry[],
): NonNullable<Forecast['obstacleKind']> {
  if (code === PASSING_WAIT || code === WAITS_FOR_DATA) {
    return code === PASSING_WAIT ? 'passing' : 'data';
  }
  const filters = filtersFor(demand);
  const reasons = new Set(entries.map((entry) => refusal(filters, demand, entry)?.name));
  return reasons.has('resources') || reasons.has('host-port') ? 'no-room' : 'no-node';
}
