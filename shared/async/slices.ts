// Splits long work into slices of a few milliseconds, and gives each turn of the event loop one slice at most. A slice is
// measured in time, because the same work takes ten times as long while V8 marks the heap.
// A turn should stay near 250 ms at 5,000 nodes and 150,000 tasks. Work that fits this budget needs no slices.
import type { Clock } from '../clock.ts';

/** Far below the budget of a turn, because a call or a commit needs several turns, and each may have a slice. */
const SLICE_MS = 10;
/** Cheap items between two looks at the clock. */
const ITEMS_AT_ONCE = 256;

/** Runs work that may be long: at once, unless this turn has had its slice. */
export function inFreeTurn(clock: Clock, work: () => void): void {
  clock.slices.run(() => {
    const slice = new Slice(clock);
    work();
    if (slice.isOver) {
      clock.slices.take();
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
    this.clock.slices.take();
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
  return new Promise((resolve) =>
    clock.slices.run(() => {
      clock.slices.take();
      resolve();
    }),
  );
}
