// The groups of transactions on their way through raft, oldest first. Each one ran on top of the one before it. The
// pipeline knows what the next group runs on, and lets none run on a lost group.
import type { StoreBatch } from '../codec.ts';
import type { Overlay } from '../tables/overlay.ts';
import type { Source } from '../tables/source.ts';

export interface Flight<Group> {
  readonly group: Group;
  /** The group's writes, on top of the state it ran on. */
  readonly overlay: Overlay;
  /** The same Uint8Array that was given to raft. */
  readonly data: Uint8Array;
  readonly batch: StoreBatch;
}

export class Pipeline<Group> {
  private readonly state: Source;
  private flights: Flight<Group>[] = [];
  /** True after a group was lost, until all groups after it have ended too. No new group runs meanwhile. */
  private broken = false;
  /** The basis of raft when the oldest group was made. */
  private basis = 0;

  /** @param state the applied state */
  constructor(state: Source) {
    this.state = state;
  }

  /** The newest group on its way. */
  get last(): Flight<Group> | undefined {
    return this.flights.at(-1);
  }

  /** The state on which the next group runs. */
  get base(): Source {
    return this.last?.overlay ?? this.state;
  }

  /**
   * Whether another group may run now.
   * @param most how many groups may be on their way
   */
  takes(most: number): boolean {
    return !this.broken && this.flights.length < most;
  }

  find(data: Uint8Array): Flight<Group> | undefined {
    return this.flights.find((flight) => flight.data === data);
  }

  /**
   * Adds a group that ran on `base`. Returns the basis of the whole chain.
   * @param read returns raft's present basis
   */
  enter(flight: Flight<Group>, read: () => number): number {
    if (this.flights.length === 0) {
      this.basis = read();
    }
    this.flights.push(flight);
    return this.basis;
  }

  /** The state has the writes of this entry now. Groups that ran on them run on the state from now on. */
  applied(data: Uint8Array): void {
    const at = this.flights.findIndex((flight) => flight.data === data);
    if (at >= 0) {
      this.flights.splice(0, at + 1);
      this.flights[0]?.overlay.settleOn(this.state);
    }
  }

  /** A group has ended. Undefined for one that never entered. */
  leave(flight: Flight<Group> | undefined, committed: boolean): void {
    if (flight !== undefined && committed) {
      this.applied(flight.data);
    } else if (flight !== undefined) {
      this.flights = this.flights.filter((other) => other !== flight);
      this.broken = true;
    }
    this.broken &&= this.flights.length > 0;
  }
}
