// Records the bookings and recent failures of one node. A booking is made when a placement is planned, and corrected from
// the store later.
import { taskSpecOf } from '../../shared/model/task_spec.ts';
import { adjust } from '../../shared/model/counts.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Node } from '../../shared/model/node.ts';
import {
  addResources,
  noTotals,
  reservationsOf,
  type ResourceTotals,
} from '../../shared/model/placement/resource_math.ts';
import type { ResourceSet } from '../../shared/model/placement/resources.ts';
import type { Task } from '../../shared/model/task.ts';
import { oncePerSiblings } from '../../shared/model/task_parts.ts';
import { type Demand, hostPortsOf } from './group.ts';
import type { ServiceLoads } from './service_loads.ts';

/** Failures older than this do not count, ms (Swarm's value). */
export const FAILURE_MEMORY_MS = 5 * 60_000;
/** A node with this many recent failures of one service and spec is chosen last (Swarm's value). */
const FAILURES_TO_AVOID = 5;
/** Failures remembered for a node and service. More would change no decision. */
const MAX_FAILURES_KEPT = 64;

interface Failure {
  readonly taskId: Id;
  readonly specVersion: number;
  readonly atMs: number;
}

interface Booking {
  readonly serviceId: Id;
  readonly reserved: ResourceSet;
  readonly hostPorts: readonly string[];
  /** False for a task that is being stopped. It still holds resources and ports, but is no load. */
  readonly wanted: boolean;
}

function bookingOf(task: Task, wanted: boolean): Booking {
  return {
    serviceId: task.serviceId,
    reserved: reservationsOf(taskSpecOf(task)),
    hostPorts: hostPortsOf(task),
    wanted,
  };
}

const wantedBooking = oncePerSiblings((task) => bookingOf(task, true));

export class NodeEntry {
  node: Node;
  /** A random number, drawn once, that decides between otherwise equal nodes. */
  readonly tieBreak: number;
  readonly used: ResourceTotals = noTotals();
  private readonly bookings = new Map<Id, Booking>();
  private readonly loads: ServiceLoads;
  private readonly portUses = new Map<string, number>();
  /** By service. The service that failed last comes last. */
  private failures: Map<Id, readonly Failure[]> | undefined;
  private wantedCount = 0;

  constructor(node: Node, tieBreak: number, loads: ServiceLoads) {
    this.loads = loads;
    this.node = node;
    this.tieBreak = tieBreak;
  }

  copy(loads: ServiceLoads): NodeEntry {
    const copy = new NodeEntry(this.node, this.tieBreak, loads);
    for (const [taskId, booking] of this.bookings) {
      copy.bookings.set(taskId, booking);
      copy.count(booking, 1);
    }
    copy.failures = this.failures && new Map(this.failures);
    return copy;
  }

  /** Tasks wanted here. */
  get load(): number {
    return this.wantedCount;
  }

  serviceLoad(serviceId: Id): number {
    return this.loads.of(serviceId, this);
  }

  holdsAny(ports: readonly string[]): boolean {
    return this.portUses.size > 0 && ports.some((port) => this.isPortTaken(port));
  }

  isPortTaken(port: string): boolean {
    return (this.portUses.get(port) ?? 0) > 0;
  }

  /** The tasks that have a booking here. */
  holders(): Iterable<Id> {
    return this.bookings.keys();
  }

  /** Books the task, or changes its booking. */
  book(task: Task, wanted: boolean): void {
    const before = this.bookings.get(task.id);
    if (before !== undefined && before.wanted === wanted) {
      return;
    }
    this.release(task.id);
    const booking = wanted && task.work === 'container' ? wantedBooking(task) : bookingOf(task, wanted);
    this.bookings.set(task.id, booking);
    this.count(booking, 1);
  }

  /** Frees what the task held; false when it held nothing. */
  release(taskId: Id): boolean {
    const booking = this.bookings.get(taskId);
    if (booking === undefined) {
      return false;
    }
    this.bookings.delete(taskId);
    this.count(booking, -1);
    return true;
  }

  /** Runs `look` as if the task held nothing. */
  without<Found>(taskId: Id, look: () => Found): Found {
    const booking = this.bookings.get(taskId);
    if (booking === undefined) {
      return look();
    }
    this.count(booking, -1);
    try {
      return look();
    } finally {
      this.count(booking, 1);
    }
  }

  private count(booking: Booking, sign: 1 | -1): void {
    addResources(this.used, booking.reserved, sign);
    for (const port of booking.hostPorts) {
      adjust(this.portUses, port, sign);
    }
    if (booking.wanted) {
      this.wantedCount += sign;
      this.loads.add(booking.serviceId, this, sign);
    }
  }

  /** Also forgets the services whose failures are old, because nobody asks for a removed one. */
  recordFailure({ id, serviceId, specVersion }: Task, atMs: number): void {
    this.failures ??= new Map();
    const others = this.failures.get(serviceId)?.filter(({ taskId }) => taskId !== id) ?? [];
    this.failures.delete(serviceId);
    this.failures.set(serviceId, [...others, { taskId: id, specVersion, atMs }].slice(-MAX_FAILURES_KEPT));
    for (const [oldest, failures] of this.failures) {
      if (failures.some((failure) => isRecent(failure, atMs))) {
        return;
      }
      this.failures.delete(oldest);
    }
  }

  /** The number of recent failures of the service and spec, or 0 when they are too few to avoid the node. */
  penalty({ serviceId, specVersion }: Demand, now: number): number {
    const failures = this.failures?.get(serviceId);
    if (failures === undefined || failures.length < FAILURES_TO_AVOID) {
      return 0;
    }
    const { length } = failures.filter(
      (failure) => failure.specVersion === specVersion && isRecent(failure, now),
    );
    return length >= FAILURES_TO_AVOID ? length : 0;
  }
}

function isRecent({ atMs }: Failure, now: number): boolean {
  return now - atMs <= FAILURE_MEMORY_MS;
}
