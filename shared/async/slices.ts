// Splits long work into slices of a few milliseconds, and gives each turn of the event loop one slice at most. A slice is
// measured in time, because the same work takes ten times as long while V8 marks the heap.
import type { Clock } from '../clock.ts';

/** The step that is under way when a slice ends comes on top. */
const SLICE_MS = 4;
/** Cheap items between two looks at the clock. */
const ITEMS_AT_ONCE = 256;
/** A process counts as busy for so long after a slice. */
const BUSY_MS = 100;
/** A turn that has lasted so long is full. One more slice and a garbage collection must still fit into 50 ms. */
const FULL_TURN_MS = 12;

/** Returns the end of the pause that is due now, if any. The promise never rejects. */
export type Pauses = () => Promise<void> | undefined;

/** The long work of one process, which takes turns in the order of its arrival. */
class Turns {
  pauses: Pauses | undefined;
  private readonly clock: Clock;
  private readonly waiting: (() => void)[] = [];
  private isTaken = false;
  private releasedMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Counts from the last release, which begins a turn. After a turn without a slice, that overstates the time. */
  get isFull(): boolean {
    const lastedMs = this.clock.monotonic() - this.releasedMs;
    return lastedMs >= FULL_TURN_MS && lastedMs < BUSY_MS;
  }

  /** Begins a pause that is due, unless the process has no long work. */
  pause(): Promise<void> | undefined {
    const isBusy = this.isTaken || this.clock.monotonic() - this.releasedMs < BUSY_MS;
    const end = isBusy ? this.pauses?.() : undefined;
    if (end !== undefined) {
      this.take();
    }
    return end;
  }

  run(work: () => void): void {
    if (this.isTaken || this.pause() !== undefined) {
      this.waiting.push(work);
    } else {
      work();
    }
  }

  take(): void {
    if (!this.isTaken) {
      this.isTaken = true;
      this.clock.after(0, () => this.release());
    }
  }

  private release(): void {
    const pause = this.pause();
    if (pause !== undefined) {
      void pause.then(() => this.clock.after(0, () => this.release()));
      return;
    }
    this.releasedMs = this.clock.monotonic();
    this.isTaken = false;
    while (!this.isTaken && this.waiting.length > 0) {
      this.waiting.shift()?.();
    }
  }
}

const turnsByClock = new WeakMap<Clock, Turns>();

function turnsOf(clock: Clock): Turns {
  const turns = turnsByClock.get(clock) ?? new Turns(clock);
  turnsByClock.set(clock, turns);
  return turns;
}

/** In these pauses, a busy process begins no slice. */
export function pauseLongWork(clock: Clock, pauses: Pauses): void {
  turnsOf(clock).pauses = pauses;
}

/** For work that does not take turns, but waits in a pause. Resolves at its end; undefined outside a pause. */
export function pauseOf(clock: Clock): Promise<void> | undefined {
  return turnsOf(clock).pause();
}

type Defer = (callback: () => void) => void;

/**
 * For work that does not take turns. It skips one full turn, and never a second one, so that other work cannot starve it.
 * @param defer runs a callback at the end of this turn, or of the next one if it is called there
 */
export function skippingFullTurn(clock: Clock, defer: Defer): Defer {
  const turns = turnsOf(clock);
  return (callback) => defer(() => (turns.isFull ? defer(callback) : callback()));
}

/** Runs work that may be long: at once, unless this turn has had its slice. */
export function inFreeTurn(clock: Clock, work: () => void): void {
  const turns = turnsOf(clock);
  turns.run(() => {
    const slice = new Slice(clock);
    work();
    if (slice.isOver) {
      turns.take();
    }
  });
}

/** As `inFreeTurn`, for work with a result. Only its part before the first `await` counts as the slice. */
export function begunInFreeTurn<T>(clock: Clock, work: () => Promise<T>): Promise<T> {
  return new Promise((resolve) => inFreeTurn(clock, () => resolve(work())));
}

/**
 * @example
 * const slice = new Slice(clock);
 * for (const task of tasks) {
 *   look(task);
 *   if (slice.isOver) await slice.next();
 * }
 */
export class Slice {
  private readonly clock: Clock;
  private endMs = 0;

  constructor(clock: Clock) {
    this.clock = clock;
    this.begin();
  }

  get isOver(): boolean {
    return this.clock.monotonic() >= this.endMs;
  }

  /** Counts work that follows later in this turn. */
  charge(ms: number): void {
    this.endMs -= ms;
  }

  /** Resolves in a later turn, with a new slice. */
  async next(): Promise<void> {
    turnsOf(this.clock).take();
    await ownTurn(this.clock);
    this.begin();
  }

  /** Begins the work in this slice. Rejects with the signal's reason when that is aborted between two slices. */
  async run<Result>(work: Sliced<Result>, signal?: AbortSignal): Promise<Result> {
    for (let step = work.next(); ; step = work.next()) {
      if (step.done === true) {
        return step.value;
      }
      if (this.isOver) {
        await this.next();
        signal?.throwIfAborted();
      }
    }
  }

  private begin(): void {
    this.endMs = this.clock.monotonic() + (this.clock.sliceMs ?? SLICE_MS);
  }
}

/** Work that knows no clock. It may be interrupted at each `yield`. */
export type Sliced<Result> = Generator<void, Result, void>;

/** As `Slice.run`, with a new slice that begins at once. */
export function inSlices<Result>(clock: Clock, work: Sliced<Result>, signal?: AbortSignal): Promise<Result> {
  return new Slice(clock).run(work, signal);
}

/**
 * Does the work without a pause.
 * @param between called wherever the work may be interrupted
 */
export function atOnce<Result>(work: Sliced<Result>, between?: () => void): Result {
  let step = work.next();
  while (step.done !== true) {
    between?.();
    step = work.next();
  }
  return step.value;
}

/** `Array.filter` for long lists. */
export function* filtered<T>(items: Iterable<T>, holds: (item: T) => boolean): Sliced<T[]> {
  const found: T[] = [];
  for (const item of items) {
    if (holds(item)) {
      found.push(item);
    }
    yield;
  }
  return found;
}

/** `Array.map` for items that may be costly. */
export function* mapped<T, R>(items: Iterable<T>, convert: (item: T) => R): Sliced<R[]> {
  const results: R[] = [];
  for (const item of items) {
    results.push(convert(item));
    yield;
  }
  return results;
}

/** Visits a long list of cheap items. A short list is never interrupted. */
export function* visited<T>(items: Iterable<T>, visit: (item: T) => void): Sliced<void> {
  let count = 0;
  for (const item of items) {
    count += 1;
    if (count % ITEMS_AT_ONCE === 0) {
      yield;
    }
    visit(item);
  }
}

/** For work of which hundreds of pieces may begin together. Resolves at once, unless this turn has had its piece. */
export function ownTurn(clock: Clock): Promise<void> {
  const turns = turnsOf(clock);
  return new Promise((resolve) =>
    turns.run(() => {
      turns.take();
      resolve();
    }),
  );
}
