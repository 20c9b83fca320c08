// Virtual time, and one queue for all events. Events run one after the other, and all promises settle in between.
// So a history depends only on its seed. It knows no nodes and no protocol.
import type { OutageMemory } from '../../manager/watch/alerts/outage.ts';
import type { PartsDependencies } from '../../manager/parts.ts';
import { SliceQueue } from '../../shared/async/slice_queue.ts';
import { type Clock, sleepBy, type Timer } from '../../shared/clock.ts';
import { type Random, seededRandom } from '../../shared/random.ts';
import { bytesHash, Fingerprint, textHash, valueHash } from './fingerprint.ts';

/**
 * A process, or anything else that dies as a whole. Events of a dead one never run. Events of a paused one run when
 * it continues.
 */
export class Scope {
  readonly name: string;
  dead = false;
  pausedUntil = 0;

  constructor(name: string) {
    this.name = name;
  }
}

interface Event {
  at: number;
  order: number;
  readonly scope: Scope;
  callback: (() => void) | undefined;
}

/** The rules for every history. Each is explained where it is checked. */
export type Rule =
  // Checked by `raft_checks.ts`.
  | 'election-safety'
  | 'one-vote'
  | 'term-forward'
  | 'pre-vote'
  | 'log-matching'
  | 'leader-completeness'
  | 'commit-forward'
  | 'commit-own-term'
  | 'apply-committed'
  | 'state-machine-safety'
  | 'snapshot-index'
  /** The assertions in raft's core. */
  | 'core-asserts'
  // Checked by `store_checks.ts` and `slot_checks.ts`.
  | 'versions-grow'
  | 'time-grows'
  | 'one-task-a-slot'
  | 'one-container-a-slot'
  | 'old-task-serves'
  | 'tasks-forward'
  | 'given-once'
  | 'secrets-where-used'
  // Checked by `operator/ledger.ts`, and at the end of an operator's history.
  | 'rows-served'
  | 'one-server'
  | 'moves-whole'
  | 'first-import'
  | 'told'
  | 'backups-last'
  | 'no-needless-wait'
  | 'safe-advice'
  // Checked by `mirrors/servers.ts` and `mirrors/evening.ts`.
  | 'home-has-writes'
  | 'one-writer'
  | 'no-panic'
  | 'mirror-heals'
  | 'outlives-host'
  // Checked by `life_checks.ts`.
  | 'job-once'
  | 'one-run-a-time'
  | 'few-at-a-time'
  // Checked by `version_checks.ts`.
  | 'right-version'
  // Seen by clients and operators.
  | 'linearizable'
  | 'no-internal-error'
  | 'no-fatal'
  | 'comes-to-rest'
  | 'stores-equal'
  | 'bounded';

/** A broken rule. It ends the history. */
export class Violation extends Error {
  readonly rule: Rule;

  constructor(rule: Rule, message: string, cause?: unknown) {
    super(`${rule}: ${message}`, cause === undefined ? undefined : { cause });
    this.rule = rule;
  }
}

/** A longer history is a violation too. */
const MAX_EVENTS = 3_000_000;

export type SimulatedAlerting = NonNullable<PartsDependencies['alerting']> & {
  readonly memory: OutageMemory;
};

export class World {
  /** What a running container uses. While it is unset, nodes report no figures. */
  nanoCpusOfTask: (() => number) | undefined;
  /** The outside world of a manager's alerts. While it is unset, managers send none. */
  alerting: ((nodeId: string, clock: Clock) => SimulatedAlerting) | undefined;
  /** How a manager reaches the mirrored disks of nodes. While it is unset, no node has DRBD. */
  mirrorSteps: ((nodeId: string, clock: Clock) => PartsDependencies['mirrorSteps']) | undefined;
  readonly seed: number;
  now = 0;
  /** Whether nodes list the features of this release. */
  hasFeatures = false;
  /** Whether managers probe hosts and agents follow elections. Otherwise only heartbeats show a dead host. */
  hasProbes = false;
  /** Whether the user moves volumes. */
  hasDataMoves = false;
  events = 0;
  /** Called after each event, when all promises have settled. */
  afterEvent: (scope: Scope) => void = () => undefined;
  /** Gets readable lines of the history. */
  onLine: ((line: string) => void) | undefined;
  private readonly heap: Event[] = [];
  private order = 0;
  private violation: Violation | undefined;
  private readonly hash = new Fingerprint();

  constructor(seed: number) {
    this.seed = seed;
  }

  /** A random stream for one part of the simulation, so that parts do not influence each other. */
  random(name: string): Random {
    return seededRandom(textHash(`${this.seed}/${name}`));
  }

  /** Adds a text to the fingerprint of the history. The order of all events is part of it too. */
  note(text: string): void {
    this.hash.add(textHash(text));
  }

  /** Adds a value that is sent over a wire. */
  noteSent(value: unknown): void {
    this.hash.add(valueHash(value));
  }

  /** Adds a write to a disk, with its offset. */
  noteWritten(at: number, bytes: Uint8Array): void {
    this.hash.add(at);
    this.hash.add(bytesHash(bytes));
  }

  log(who: string, text: string): void {
    this.note(text);
    this.onLine?.(`${this.now.toFixed(2).padStart(10)} ${who.padEnd(10)} ${text}`);
  }

  get fingerprint(): string {
    return this.hash.text;
  }

  /** Keeps the violation until the event is over, because a check may run deep inside product code. */
  violate(violation: Violation): void {
    this.violation ??= violation;
  }

  schedule(scope: Scope, delayMs: number, callback: () => void): Timer {
    this.order += 1;
    const event: Event = { at: this.now + Math.max(0, delayMs), order: this.order, scope, callback };
    this.push(event);
    return {
      cancel: () => {
        event.callback = undefined;
      },
    };
  }

  /** Runs until that time, or until `done` returns true. Rejects with the first violation. */
  run(end: number, done: () => boolean = () => false): Promise<void> {
    return new Promise((resolve, reject) => {
      let last: Scope | undefined;
      const turn = (): void => {
        try {
          if (last !== undefined) {
            this.afterEvent(last);
          }
          if (this.violation !== undefined) {
            throw this.violation;
          }
          const next = done() ? undefined : this.take(end);
          if (next === undefined) {
            resolve();
            return;
          }
          last = next.scope;
          next.callback?.();
        } catch (error) {
          reject(error);
          return;
        }
        setImmediate(turn);
      };
      setImmediate(turn);
    });
  }

  private take(end: number): Event | undefined {
    for (;;) {
      const next = this.heap[0];
      if (next === undefined || next.at > end) {
        this.now = Math.max(this.now, end);
        return undefined;
      }
      this.pop();
      if (next.callback === undefined || next.scope.dead) {
        continue;
      }
      if (next.scope.pausedUntil > next.at) {
        // Keep their order for when the process continues.
        next.at = next.scope.pausedUntil;
        this.push(next);
        continue;
      }
      this.now = next.at;
      this.events += 1;
      if (this.events > MAX_EVENTS) {
        throw new Violation('bounded', `more than ${MAX_EVENTS} events`);
      }
      this.hash.add(next.order);
      return next;
    }
  }

  private push(event: Event): void {
    const { heap } = this;
    let at = heap.push(event) - 1;
    while (at > 0) {
      const up = (at - 1) >> 1;
      const parent = heap[up];
      if (parent === undefined || !before(event, parent)) {
        break;
      }
      heap[at] = parent;
      at = up;
    }
    heap[at] = event;
  }

  private pop(): void {
    const { heap } = this;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) {
      return;
    }
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      const left = heap[child];
      if (left === undefined) {
        break;
      }
      const right = heap[child + 1];
      if (right !== undefined && before(right, left)) {
        child += 1;
      }
      const least = heap[child];
      if (least === undefined || !before(least, last)) {
        break;
      }
      heap[at] = least;
      at = child;
    }
    heap[at] = last;
  }
}

function before(one: Event, other: Event): boolean {
  return one.at < other.at || (one.at === other.at && one.order < other.order);
}

/** For calls to a process that may die. Rejects when there is no answer within that virtual time. */
export function within<T>(world: World, scope: Scope, ms: number, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = world.schedule(scope, ms, () => reject(new Error(`no answer in ${ms} ms`)));
    work.then(resolve, reject).finally(() => timer.cancel());
  });
}

/** The time of one machine: it runs a little fast or slow, and its wall clock may be set. */
export class HostTime {
  readonly rate: number;
  wallOffsetMs: number;

  constructor(rate: number, wallOffsetMs: number) {
    this.rate = rate;
    this.wallOffsetMs = wallOffsetMs;
  }
}

/** A day in 2026, when wall clocks begin. */
const EPOCH_MS = 1_790_000_000_000;

/** The clock of one process on one machine. */
export class SimClock implements Clock {
  readonly slices: SliceQueue = new SliceQueue(this);
  private readonly world: World;
  private readonly scope: Scope;
  private readonly time: HostTime;
  readonly sliceMs: number | undefined;

  constructor(world: World, scope: Scope, time: HostTime, sliceMs?: number) {
    this.sliceMs = sliceMs;
    this.world = world;
    this.scope = scope;
    this.time = time;
  }

  now(): number {
    return EPOCH_MS + Math.floor(this.world.now * this.time.rate + this.time.wallOffsetMs);
  }

  monotonic(): number {
    return this.world.now * this.time.rate;
  }

  after(delayMs: number, callback: () => void): Timer {
    return this.world.schedule(this.scope, Math.max(0, delayMs) / this.time.rate, callback);
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return sleepBy(this, delayMs, signal);
  }
}
