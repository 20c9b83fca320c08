// One stream of a local connection, with its two windows. It buffers what the other side cannot take yet, and knows
// nothing about gRPC.
import { EventEmitter } from 'node:events';
import type { OutgoingHttpHeaders } from 'node:http2';
import type { CallStream, ResponseOptions } from '../call_stream.ts';
import { BULK_WINDOW_BYTES } from '../limits.ts';
import { ERROR, ProtocolError } from './errors.ts';
import type { FrameWriter } from './frame_writer.ts';
import { FRAME, MAX_31_BITS, MAX_FRAME_BYTES } from './frames.ts';

export interface StreamHost {
  /** Returns the writer, and flushes it in the next tick. */
  frames(): FrameWriter;
  /** Asks for a call of `sendData`. */
  enqueue(stream: LocalStream): void;
  forget(stream: LocalStream): void;
}

export class LocalStream extends EventEmitter implements CallStream {
  readonly id: number;
  headersSent = false;
  readableEnded = false;
  closed = false;
  private readonly host: StreamHost;

  private readonly unread: Buffer[] = [];
  private isFlowing = false;
  private hasWholeRequest = false;
  private receiveWindow = BULK_WINDOW_BYTES;
  /** Bytes that were read, but not yet given back to the peer's window. */
  private readBytes = 0;

  private readonly unsent: Uint8Array[] = [];
  private unsentBytes = 0;
  private sendWindow: number;
  private needsDrain = false;
  private response: 'open' | 'ending' | 'sent' = 'open';

  constructor(host: StreamHost, id: number, sendWindow: number) {
    super();
    this.host = host;
    this.id = id;
    this.sendWindow = sendWindow;
  }

  get destroyed(): boolean {
    return this.closed;
  }

  // ---- in ----

  /** @throws ProtocolError */
  receive(bytes: Buffer, padding: number): void {
    this.receiveWindow -= bytes.length + padding;
    if (this.hasWholeRequest) {
      throw new ProtocolError('streamClosed', `stream ${this.id} goes on after its end`);
    }
    if (this.receiveWindow < 0) {
      throw new ProtocolError('flowControl', `stream ${this.id} exceeds its window`);
    }
    this.readBytes += padding;
    if (bytes.length > 0) {
      this.unread.push(bytes);
    }
    this.deliver();
  }

  receiveEnd(): void {
    this.hasWholeRequest = true;
    this.deliver();
  }

  pause(): void {
    this.isFlowing = false;
  }

  resume(): void {
    this.isFlowing = true;
    this.deliver();
  }

  private deliver(): void {
    while (this.isFlowing && !this.closed && !this.readableEnded) {
      const chunk = this.unread.shift();
      if (chunk === undefined) {
        this.afterLastChunk();
        return;
      }
      this.readBytes += chunk.length;
      this.emit('data', chunk);
    }
  }

  private afterLastChunk(): void {
    if (this.hasWholeRequest) {
      this.readableEnded = true;
      this.emit('end');
      this.closeIfDone();
    } else if (this.readBytes >= BULK_WINDOW_BYTES / 2) {
      this.host.frames().numbers(FRAME.windowUpdate, this.id, this.readBytes);
      this.receiveWindow += this.readBytes;
      this.readBytes = 0;
    }
  }

  // ---- out ----

  respond(headers: OutgoingHttpHeaders, options: ResponseOptions): void {
    this.headersSent = true;
    if ('endStream' in options) {
      this.sendTrailers(headers);
    } else {
      this.host.frames().headers(this.id, headers, false);
    }
  }

  write(bytes: Uint8Array, onWritten?: () => void): boolean {
    if (this.closed) {
      return false;
    }
    this.unsent.push(bytes);
    this.unsentBytes += bytes.length;
    this.host.enqueue(this);
    if (onWritten !== undefined) {
      this.once('drain', onWritten);
    }
    const hasRoom = this.unsentBytes < MAX_FRAME_BYTES;
    this.needsDrain ||= !hasRoom || onWritten !== undefined;
    return hasRoom;
  }

  cork(): void {
    // All writes of a tick leave together anyway.
  }

  uncork(): void {
    // See `cork`.
  }

  end(bytes?: Uint8Array): void {
    if (this.response !== 'open') {
      return;
    }
    this.response = 'ending';
    if (bytes !== undefined) {
      this.write(bytes);
    } else if (this.unsent.length === 0) {
      // Trailers need no window, so they do not queue behind other streams.
      process.nextTick(() => this.afterLastByte());
    }
  }

  sendTrailers(headers: OutgoingHttpHeaders): void {
    this.host.frames().headers(this.id, headers, true);
    this.response = 'sent';
    // The caller first marks its call as answered. An earlier `close` would look like a cancellation.
    process.nextTick(() => this.closeIfDone());
  }

  /** @param bytes negative when the peer lowers the window of all streams. @throws ProtocolError */
  widenWindow(bytes: number): void {
    this.sendWindow += bytes;
    if (this.sendWindow > MAX_31_BITS) {
      throw new ProtocolError('flowControl', `the window of stream ${this.id} is too large`);
    }
    if (this.unsent.length > 0) {
      this.host.enqueue(this);
    }
  }

  /** Sends at most one frame, and returns the length of its data. */
  sendData(connectionWindow: number): number {
    if (this.sendWindow <= 0) {
      return 0;
    }
    const length = Math.min(this.unsentBytes, this.sendWindow, connectionWindow, MAX_FRAME_BYTES);
    const frames = this.host.frames();
    frames.begin(FRAME.data, 0, this.id, length);
    let left = length;
    for (let part = this.unsent.shift(); part !== undefined; part = this.unsent.shift()) {
      if (part.length > left) {
        frames.append(part.subarray(0, left));
        this.unsent.unshift(part.subarray(left));
        break;
      }
      frames.append(part);
      left -= part.length;
    }
    this.unsentBytes -= length;
    this.sendWindow -= length;
    if (this.unsent.length > 0) {
      this.host.enqueue(this);
    } else {
      this.afterLastByte();
    }
    return length;
  }

  private afterLastByte(): void {
    if (this.response === 'ending' && !this.closed) {
      this.emit('wantTrailers');
    } else if (this.needsDrain) {
      this.needsDrain = false;
      // A writer that always has more must not keep the event loop from turning.
      setImmediate(() => this.emit('drain'));
    }
  }

  // ---- the end ----

  /** Resets the stream, unless both sides have sent everything. */
  destroy(): void {
    const isAnswered = this.response === 'sent';
    if (!this.closed && !(isAnswered && this.hasWholeRequest)) {
      this.host.frames().numbers(FRAME.reset, this.id, isAnswered ? ERROR.none : ERROR.cancel);
    }
    this.close();
  }

  /** Ends the stream here, and tells the peer nothing. */
  close(): void {
    if (!this.closed) {
      this.closed = true;
      this.unread.length = this.unsent.length = 0;
      this.host.forget(this);
      this.emit('close');
    }
  }

  private closeIfDone(): void {
    if (this.response === 'sent' && this.readableEnded) {
      this.close();
    }
  }
}
