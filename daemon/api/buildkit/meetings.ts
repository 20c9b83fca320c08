// Things that one call of a client brings and another one needs, by their id. The calls may come in any order.
import { EventEmitter, once } from 'node:events';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';

/** A bake has one build and one session for each target. */
const OPEN_MAX = 1000;
/** Clients make their calls at the same moment. */
const WAIT_MS = 30_000;

export class Meetings<T> {
  private readonly clock: Clock;
  private readonly what: string;
  private readonly present = new Map<string, T>();
  private readonly arrivals = new EventEmitter().setMaxListeners(0);

  /** @param what their name in errors */
  constructor(clock: Clock, what: string) {
    this.clock = clock;
    this.what = what;
  }

  /** @throws SkeinError `bad-id`, `too-many-builds` */
  requireRoom(id: string): void {
    if (id === '' || this.present.has(id)) {
      throw new SkeinError('invalid', 'bad-id', `each ${this.what} needs an id of its own`);
    }
    if (this.present.size >= OPEN_MAX) {
      throw new SkeinError(
        'exhausted',
        'too-many-builds',
        `${OPEN_MAX} ${this.what}s are open: try again later`,
      );
    }
  }

  /** @returns the function that removes it @throws as `requireRoom` */
  add(id: string, value: T): () => void {
    this.requireRoom(id);
    this.present.set(id, value);
    this.arrivals.emit(`id ${id}`, value);
    return () => void this.present.delete(id);
  }

  find(id: string): T | undefined {
    return this.present.get(id);
  }

  /** @throws SkeinError `not-opened` if it does not come in time */
  async wait(id: string, signal: AbortSignal): Promise<T> {
    const late = () =>
      new SkeinError('not-found', 'not-opened', `the client has opened no ${this.what} '${id}'`);
    return (
      this.present.get(id) ??
      withTimeLimit({ clock: this.clock, limitMs: WAIT_MS, signal, late }, (ending) =>
        once(this.arrivals, `id ${id}`, { signal: ending }).then(
          ([value]) => value,
          () => Promise.reject(ending.reason),
        ),
      )
    );
  }
}

/** One value that a call waits for, and another one sets. */
export class Latch<T> {
  set: (value: T) => void = () => undefined;
  readonly value = new Promise<T>((resolve) => {
    this.set = resolve;
  });
}
