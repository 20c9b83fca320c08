// One end of a channel as a Node.js stream, so that HTTP can run over it. Both the daemon that opens a channel and the
// node that joins it use this. Knows nothing of what the bytes mean.
import { Duplex } from 'node:stream';
import { systemClock, type Timer } from '../../clock.ts';
import { SkeinError } from '../../errors.ts';
import { type ChannelMessage, MAX_CHANNEL_DATA_BYTES } from '../../protocol/channels.ts';

type Done = (error?: Error | null) => void;

/** Writes that wait for one message. Each takes memory besides its bytes. */
const WRITES_MAX = 256;
/** This many bytes in one turn mean that a copy runs. They wait LINGER_MS for more. */
const COPY_BYTES = 16 * 1024;
const LINGER_MS = 2;

export class ChannelStream extends Duplex {
  private readonly call = new AbortController();
  /** Writes of one turn of the event loop travel together, because each message wakes three processes. */
  private written: Buffer[] = [];
  private writtenBytes = 0;
  private turnEnd: NodeJS.Immediate | undefined;
  private lingering: Timer | undefined;
  /** Lets the writer go on, when it has filled a message. */
  private blocked: Done | undefined;
  private finished: Done | undefined;
  private hasEnded = false;
  private wake: (() => void) | undefined;
  private incoming: AsyncIterator<ChannelMessage> | undefined;
  private isReading = false;

  constructor() {
    super({ highWaterMark: MAX_CHANNEL_DATA_BYTES });
  }

  /** For the call that carries the channel: aborted when this end is cut before both sides have said all. */
  get signal(): AbortSignal {
    return this.call.signal;
  }

  /** What this end sends, for the call that carries the channel. @param first names the node or the channel */
  async *outgoing(first: ChannelMessage): AsyncGenerator<ChannelMessage, void, undefined> {
    yield first;
    while (!this.destroyed) {
      if (this.written.length > 0 && this.turnEnd === undefined) {
        yield { kind: 'data', data: this.takeMessage() };
      } else if (this.written.length === 0 && this.finished !== undefined) {
        yield { kind: 'end' };
        this.finished();
        return;
      } else {
        await new Promise<void>((resolve) => {
          this.wake = resolve;
        });
      }
    }
  }

  /** What the other end sends; to be called once. */
  receive(messages: AsyncIterator<ChannelMessage>): void {
    this.incoming = messages;
    this.isReading = false;
    // The call begins with the first message that is asked for.
    this._read();
  }

  override _read(): void {
    if (!this.isReading) {
      this.isReading = true;
      if (this.incoming !== undefined) {
        this.pull(this.incoming).catch((error: unknown) =>
          this.destroy(error instanceof Error ? error : new Error(String(error))),
        );
      }
    }
  }

  override _write(data: Buffer, _encoding: BufferEncoding, done: Done): void {
    this._writev([{ chunk: data }], done);
  }

  /** The chunks are copied later, so the writer must not use their memory again. */
  override _writev(chunks: readonly { readonly chunk: Buffer }[], done: Done): void {
    for (const { chunk } of chunks.filter((write) => write.chunk.length > 0)) {
      this.written.push(chunk);
      this.writtenBytes += chunk.length;
    }
    if (this.writtenBytes >= MAX_CHANNEL_DATA_BYTES || this.written.length >= WRITES_MAX) {
      this.blocked = done;
      this.stir();
    } else {
      this.turnEnd ??= setImmediate(() => this.endTurn());
      done();
    }
  }

  override _final(done: Done): void {
    this.finished = done;
    this.stir();
  }

  override _destroy(error: Error | null, done: Done): void {
    this.stir();
    this.blocked?.(error ?? closed());
    this.blocked = undefined;
    if (!this.hasEnded || !this.writableFinished) {
      this.call.abort(error ?? closed());
    }
    done(error);
  }

  private async pull(messages: AsyncIterator<ChannelMessage>): Promise<void> {
    for (;;) {
      const next = await messages.next();
      if (this.destroyed) {
        return;
      }
      if (next.done === true) {
        throw closed();
      }
      if (next.value.kind === 'end') {
        this.hasEnded = true;
        this.push(null);
        // The manager ends the call when this side has ended too: the last bytes have arrived then.
        await messages.next().catch(() => undefined);
        if (!this.writableFinished) {
          this.closeWhenRead();
        }
        return;
      }
      if (next.value.kind === 'data' && !this.push(next.value.data)) {
        this.isReading = false;
        return;
      }
    }
  }

  /** The other side is gone, so no write can arrive. What it has sent is whole, and a slow reader still gets it. */
  private closeWhenRead(): void {
    if (this.readableEnded) {
      this.destroy();
    } else {
      this.once('end', () => this.destroy());
    }
  }

  private takeMessage(): Buffer {
    const length = Math.min(this.writtenBytes, MAX_CHANNEL_DATA_BYTES);
    const data = Buffer.concat(this.written, length);
    let skipped = length;
    this.written = this.written.flatMap((chunk) => {
      skipped -= chunk.length;
      return skipped >= 0 ? [] : [chunk.subarray(Math.max(0, chunk.length + skipped))];
    });
    this.writtenBytes -= length;
    const { blocked } = this;
    if (this.writtenBytes < MAX_CHANNEL_DATA_BYTES) {
      this.blocked = undefined;
      if (this.written.length > 0 && this.finished === undefined) {
        this.turnEnd = setImmediate(() => this.endTurn());
      }
      blocked?.();
    }
    return data;
  }

  private endTurn(): void {
    if (this.writtenBytes < COPY_BYTES) {
      this.stir();
    } else {
      this.lingering = systemClock.after(LINGER_MS, () => this.stir());
    }
  }

  private stir(): void {
    this.lingering?.cancel();
    clearImmediate(this.turnEnd);
    this.turnEnd = undefined;
    this.wake?.();
    this.wake = undefined;
  }
}

function closed(): SkeinError {
  return new SkeinError('unavailable', 'channel-closed', 'the connection to the node was closed');
}
