// Moves messages between async iterables and the streams of grpc-js at the speed of the slower side.
import type { Readable, Writable } from 'node:stream';
import { cancelled } from './errors.ts';

/** The codec that grpc-js gets. Client and server run the method's own, because grpc-js would turn its errors into text. */
export function sameBytes(bytes: Buffer): Buffer {
  return bytes;
}

/**
 * Writes all messages of `source` to `sink`, and then ends it. It waits for each write, because the sink would buffer 16
 * messages of any size. Rejects with the error of the source or the reason of the signal. The source is closed in both cases.
 */
export async function writeAll(
  source: AsyncIterable<unknown>,
  sink: Writable,
  encode: (message: unknown) => Buffer,
  signal: AbortSignal,
): Promise<void> {
  const iterator = source[Symbol.asyncIterator]();
  const waits = new AbortableWaits(signal);
  try {
    while (true) {
      const next = await waits.wait(() => iterator.next());
      if (next.done === true) {
        break;
      }
      await waits.wait(() => new Promise((resolve) => sink.write(encode(next.value), resolve)));
    }
    sink.end();
  } catch (error) {
    // A busy source closes only later. Do not wait for that.
    Promise.resolve(iterator.return?.()).catch(() => undefined);
    throw error;
  } finally {
    waits.end();
  }
}

/**
 * The decoded messages of a call on the server, for one reader. Throws when the call is cut.
 * @param readNext makes `call` emit one message, or its end
 */
export function readAll(
  call: Readable,
  readNext: () => void,
  decode: (bytes: Buffer) => unknown,
  signal: AbortSignal,
): AsyncIterable<unknown> {
  let ending: 'complete' | 'cut' | undefined;
  let deliver: ((bytes?: Buffer) => void) | undefined;
  const end = (how: typeof ending): void => {
    ending ??= how;
    deliver?.();
  };
  call.on('data', (bytes: Buffer) => deliver?.(bytes));
  // A stream that is reset ends too, just before grpc-js reports the cancellation.
  call.once('end', () => setImmediate(end, 'complete'));
  call.once('cancelled', () => end('cut'));
  const arrival = () =>
    new Promise<Buffer | undefined>((resolve) => {
      deliver = resolve;
      readNext();
    });
  const next = async (): Promise<IteratorResult<unknown>> => {
    const bytes = ending === undefined ? await arrival() : undefined;
    deliver = undefined;
    if (bytes !== undefined) {
      return { done: false, value: decode(bytes) };
    }
    signal.throwIfAborted();
    if (ending === 'cut') {
      throw cancelled();
    }
    return { done: true, value: undefined };
  };
  return { [Symbol.asyncIterator]: () => ({ next }) };
}

/** Makes a series of waits abortable with a single listener, because a stream waits for each message. */
export class AbortableWaits {
  private readonly signal: AbortSignal;
  private reject: ((reason: unknown) => void) | undefined;
  private readonly onAbort = () => this.reject?.(this.signal.reason);

  constructor(signal: AbortSignal) {
    this.signal = signal;
    signal.addEventListener('abort', this.onAbort, { once: true });
  }

  /** Settles with the action, or rejects with the signal's reason as soon as that is aborted. */
  wait<T>(action: () => Promise<T>): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      if (this.signal.aborted) {
        reject(this.signal.reason);
        return;
      }
      this.reject = reject;
      action().then(resolve, reject);
    });
  }

  end(): void {
    this.signal.removeEventListener('abort', this.onAbort);
  }
}

/** Settles with the action, or rejects with the signal's reason as soon as that is aborted. */
export function unlessAborted<T>(signal: AbortSignal, action: () => Promise<T>): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    if (signal.aborted) {
      reject(signal.reason);
      return;
    }
    // Remove the listener after each wait. Racing against a promise that lives as long as the stream would leak
    // memory.
    const onAbort = () => reject(signal.reason);
    signal.addEventListener('abort', onAbort, { once: true });
    action()
      .then(resolve, reject)
      .finally(() => signal.removeEventListener('abort', onAbort));
  });
}
