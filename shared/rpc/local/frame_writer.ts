// Collects the frames that a connection sends, so that one write takes all frames of a tick.
import type { OutgoingHttpHeaders } from 'node:http2';
import type { Writable } from 'node:stream';
import { FLAG, FRAME, HEAD_BYTES, MAX_FRAME_BYTES } from './frames.ts';
import { headerBlock } from './header_block.ts';

/** Frames are written one behind the other into buffers of this size. */
const BUFFER_BYTES = 128 * 1024;

export class FrameWriter {
  private readonly socket: Writable;
  private buffer = Buffer.alloc(0);
  /** The bytes before this place were given to the socket. */
  private flushed = 0;
  private at = 0;

  constructor(socket: Writable) {
    this.socket = socket;
  }

  frame(type: number, flags: number, streamId: number, payload: Uint8Array): void {
    this.begin(type, flags, streamId, payload.length);
    this.append(payload);
  }

  /** A frame of 32-bit numbers. */
  numbers(type: number, streamId: number, ...numbers: readonly number[]): void {
    this.begin(type, 0, streamId, 4 * numbers.length);
    for (const number of numbers) {
      this.at = this.buffer.writeUInt32BE(number, this.at);
    }
  }

  headers(streamId: number, headers: OutgoingHttpHeaders, isLast: boolean): void {
    let rest = headerBlock(headers);
    let type: number = FRAME.headers;
    let flags = isLast ? FLAG.endStream : 0;
    while (rest.length > MAX_FRAME_BYTES) {
      this.frame(type, flags, streamId, rest.subarray(0, MAX_FRAME_BYTES));
      [rest, type, flags] = [rest.subarray(MAX_FRAME_BYTES), FRAME.continuation, 0];
    }
    this.frame(type, flags | FLAG.endHeaders, streamId, rest);
  }

  /** The caller then appends exactly `length` bytes. */
  begin(type: number, flags: number, streamId: number, length: number): void {
    if (!this.fits(length)) {
      this.flush();
    }
    if (!this.fits(length)) {
      this.buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
      this.flushed = this.at = 0;
    }
    const { buffer, at } = this;
    buffer.writeUInt32BE((length << 8) | type, at);
    buffer[at + 4] = flags;
    this.at = buffer.writeUInt32BE(streamId, at + 5);
  }

  append(bytes: Uint8Array): void {
    this.buffer.set(bytes, this.at);
    this.at += bytes.length;
  }

  flush(): void {
    if (this.at > this.flushed) {
      this.socket.write(this.buffer.subarray(this.flushed, this.at));
      // The buffer is free again if the kernel has taken everything. New buffers would make V8 collect its heap sooner.
      this.flushed = this.at = this.socket.writableLength === 0 ? 0 : this.at;
    }
  }

  private fits(length: number): boolean {
    return this.at + HEAD_BYTES + length <= this.buffer.length;
  }
}
