// A bounded queue between callbacks, which push items, and a reader, which iterates over them.
import { SkeinError } from '../errors.ts';

/**
 * A reader that falls too far behind gets an error, so that memory stays bounded.
 * @example
 * const events = new AsyncQueue<Event>(1_000);
 * source.onEvent((event) => events.push(event));
 * for await (const event of events) {
 *   await handle(event);
 * }
 */
export class AsyncQueue<T> implements AsyncIterable<T> {
  private readonly items: T[] = [];
  private readonly limit: number;
  private waiting: (() => void) | undefined;
  private closed = false;
  private failure: unknown;

  /** @param limit how many items may wait; one more fails the reader with `queue-overflow` */
  constructor(limit: number) {
    this.limit = limit;
  }

  get size(): number {
    return this.items.length;
  }

  /** The reader has dealt with all items, and asks for the next. */
  get isAwaited(): boolean {
    return this.waiting !== undefined;
  }

  /** Does nothing when the queue is closed. */
  push(item: T): void {
    if (this.closed) {
      return;
    }
    if (this.items.length >= this.limit) {
      this.fail(
        new SkeinError('exhausted', 'queue-overflow', `the reader fell more than ${this.limit} items behind`),
      );
      return;
    }
    this.items.push(item);
    this.wake();
  }

  /** Ends the iteration after the items that wait. */
  close(): void {
    this.closed = true;
    this.wake();
  }

  /** Drops the items that wait and ends the iteration with an error. */
  fail(error: unknown): void {
    if (this.closed) {
      return;
    }
    this.failure = error;
    this.items.length = 0;
    this.close();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<T, void, undefined> {
    try {
      while (true) {
        const item = this.items.shift();
        if (item !== undefined) {
          yield item;
        } else if (this.failure !== undefined) {
          throw this.failure;
        } else if (this.closed) {
          return;
        } else {
          await new Promise<void>((resolve) => {
            this.waiting = resolve;
          });
        }
      }
    } finally {
      this.closed = true;
      this.items.length = 0;
    }
  }

  private wake(): void {
    this.waiting?.();
    this.waiting = undefined;
  }
}
