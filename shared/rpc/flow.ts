// Moves messages between async iterables and HTTP/2 streams at the speed of the slower side.
import type { ByteSink } from './call_stream.ts';
import type { Inbox } from './inbox.ts';

export interface WritePace {
  /** Asked for each message. A larger one leaves in pieces, each after the one before has reached the socket. */
  readonly pieceBytes?: () => number | undefined;
  /** A full sink takes so many more bytes before the writer waits. Absent: 0. */
  readonly burstBytes?: number;
}

/**
 * Writes all messages of `source` to `sink`, waits whenever the sink is full, and then ends it. Rejects with the
 * error of the source or the reason of the signal. The source is closed in both cases.
 */
export async function writeAll(
  source: AsyncIterable<unknown>,
  sink: ByteSink,
  encode: (message: unknown) => readonly Uint8Array[],
  signal: AbortSignal,
  { pieceBytes, burstBytes = 0 }: WritePace = {},
): Promise<void> {
  const iterator = source[Symbol.asyncIterator]();
  const waits = new AbortableWaits(signal);
  let exhausted = false;
  let excessBytes = 0;
  /** Settles when the next message may follow. Undefined if it may follow at once. */
  const send = (parts: readonly Uint8Array[]): Promise<void> | undefined => {
    const bytes = parts.reduce((sum, { length }) => sum + length, 0);
    const most = pieceBytes?.() ?? bytes;
    if (bytes > most) {
      return sendPieces(sink, piecesOf(parts, most), waits);
    }
    excessBytes = write(sink, parts) ? 0 : excessBytes + bytes;
    if (excessBytes <= burstBytes) {
      return undefined;
    }
    excessBytes = 0;
    return waits.wait(() => drained(sink));
  };
  try {
    while (true) {
      const next = await waits.wait(() => iterator.next());
      if (next.done === true) {
        exhausted = true;
        break;
      }
      const sending = send(encode(next.value));
      if (sending !== undefined) {
        await sending;
      }
    }
    sink.end();
  } finally {
    waits.end();
    if (!exhausted) {
      // A busy source closes only later. Do not wait for that.
      Promise.resolve(iterator.return?.()).catch(() => undefined);
    }
  }
}

/** @returns false when the sink is full */
function write(sink: ByteSink, parts: readonly Uint8Array[], onWritten?: () => void): boolean {
  sink.cork();
  const rooms = parts.map((part, at) => sink.write(part, at === parts.length - 1 ? onWritten : undefined));
  sink.uncork();
  return rooms.every(Boolean);
}

/** The same bytes in pieces of at most this size, without a copy. */
function* piecesOf(parts: readonly Uint8Array[], pieceBytes: number): Generator<readonly Uint8Array[]> {
  let piece: Uint8Array[] = [];
  let room = pieceBytes;
  for (let rest of parts) {
    while (rest.length > room) {
      yield [...piece, rest.subarray(0, room)];
      [rest, piece, room] = [rest.subarray(room), [], pieceBytes];
    }
    piece.push(rest);
    room -= rest.length;
  }
  yield piece;
}

async function sendPieces(
  sink: ByteSink,
  pieces: Iterable<readonly Uint8Array[]>,
  waits: AbortableWaits,
): Promise<void> {
  for (const piece of pieces) {
    await waits.wait(() => new Promise<void>((resolve) => write(sink, piece, resolve)));
  }
}

/**
 * The decoded messages of an inbox. Throws the reason of the signal when that ended them. This is no generator, because the
 * promises of thousands of waiting generators would all reach the old heap.
 */
export function readAll(
  inbox: Pick<Inbox, 'next'>,
  decode: (bytes: Buffer) => unknown,
  signal: AbortSignal,
): AsyncIterator<unknown> {
  const onMessage = (bytes: Buffer | undefined): IteratorResult<unknown> => {
    if (bytes !== undefined) {
      return { done: false, value: decode(bytes) };
    }
    signal.throwIfAborted();
    return { done: true, value: undefined };
  };
  const onError = (error: unknown): never => {
    throw signal.aborted ? signal.reason : error;
  };
  return { next: () => inbox.next().then(onMessage, onError) };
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

function drained(sink: ByteSink): Promise<void> {
  return new Promise<void>((resolve) => {
    const settle = () => {
      sink.off('drain', settle);
      sink.off('close', settle);
      resolve();
    };
    sink.once('drain', settle);
    sink.once('close', settle);
  });
}
