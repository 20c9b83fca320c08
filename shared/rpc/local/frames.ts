// Cuts the bytes of a client into frames of HTTP/2 (RFC 9113, 4 and 6). It checks their form, and knows no streams.
import { MAX_HEADER_BYTES } from '../limits.ts';
import { ProtocolError } from './errors.ts';

export const FRAME = {
  data: 0,
  headers: 1,
  reset: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

export const FLAG = { endStream: 0x1, ack: 0x1, endHeaders: 0x4, padded: 0x8, priority: 0x20 } as const;

export const HEAD_BYTES = 9;
/** HTTP/2's default, which every peer accepts. */
export const MAX_FRAME_BYTES = 16_384;
export const SETTING_BYTES = 6;
/** Stream ids and windows have 31 bits. */
export const MAX_31_BITS = 0x7fff_ffff;

const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const PRIORITY_BYTES = 5;
const FIXED_BYTES: Readonly<Record<number, number>> = {
  [FRAME.reset]: 4,
  [FRAME.ping]: 8,
  [FRAME.windowUpdate]: 4,
};

export interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly streamId: number;
  /** Without padding and priority. That of headers includes their continuations. */
  readonly payload: Buffer;
  /** Bytes that were cut from the payload. Flow control counts them. */
  readonly padding: number;
}

export class FrameSplitter {
  private readonly onFrame: (frame: Frame) => void;
  private rest: Buffer | undefined;
  private hasPreface = false;
  /** Headers that wait for a continuation. */
  private unfinished: Frame | undefined;

  constructor(onFrame: (frame: Frame) => void) {
    this.onFrame = onFrame;
  }

  /** The frames keep parts of the chunk. @throws ProtocolError */
  write(chunk: Buffer): void {
    const bytes = this.rest === undefined ? chunk : Buffer.concat([this.rest, chunk]);
    let at = this.hasPreface ? 0 : this.skipPreface(bytes);
    while (this.hasPreface && at + HEAD_BYTES <= bytes.length) {
      const length = bytes.readUInt32BE(at) >>> 8;
      if (length > MAX_FRAME_BYTES) {
        throw new ProtocolError('frameSize', `a frame may have ${MAX_FRAME_BYTES} bytes`);
      }
      if (at + HEAD_BYTES + length > bytes.length) {
        break;
      }
      this.take(frameAt(bytes, at, length));
      at += HEAD_BYTES + length;
    }
    this.rest = at < bytes.length ? bytes.subarray(at) : undefined;
  }

  private skipPreface(bytes: Buffer): number {
    if (!bytes.subarray(0, PREFACE.length).equals(PREFACE.subarray(0, bytes.length))) {
      throw new ProtocolError('protocol', 'this socket speaks only HTTP/2');
    }
    this.hasPreface = bytes.length >= PREFACE.length;
    return this.hasPreface ? PREFACE.length : 0;
  }

  private take(next: Frame): void {
    const frame =
      this.unfinished === undefined && next.type !== FRAME.continuation
        ? next
        : continued(this.unfinished, next);
    const isWhole = frame.type !== FRAME.headers || (next.flags & FLAG.endHeaders) !== 0;
    this.unfinished = isWhole ? undefined : frame;
    if (isWhole) {
      this.onFrame(frame);
    }
  }
}

function frameAt(bytes: Buffer, at: number, length: number): Frame {
  const type = bytes[at + 3] ?? 0;
  const flags = bytes[at + 4] ?? 0;
  const streamId = bytes.readUInt32BE(at + 5) & MAX_31_BITS;
  let start = at + HEAD_BYTES;
  let end = start + length;
  if (type <= FRAME.headers && (flags & FLAG.padded) !== 0) {
    end -= bytes[start] ?? 0;
    start += 1;
  }
  if (type === FRAME.headers && (flags & FLAG.priority) !== 0) {
    start += PRIORITY_BYTES;
  }
  if (start > end) {
    throw new ProtocolError('protocol', 'a frame is shorter than its padding');
  }
  if (type === FRAME.settings ? length % SETTING_BYTES !== 0 : length !== (FIXED_BYTES[type] ?? length)) {
    throw new ProtocolError('frameSize', `a frame of type ${type} cannot have ${length} bytes`);
  }
  return { type, flags, streamId, payload: bytes.subarray(start, end), padding: length - (end - start) };
}

function continued(headers: Frame | undefined, next: Frame): Frame {
  if (headers === undefined || next.type !== FRAME.continuation || next.streamId !== headers.streamId) {
    throw new ProtocolError('protocol', 'headers and their continuations must follow each other');
  }
  if (headers.payload.length + next.payload.length > MAX_HEADER_BYTES) {
    throw new ProtocolError('calm', `the headers of a call may have ${MAX_HEADER_BYTES} bytes`);
  }
  return { ...headers, payload: Buffer.concat([headers.payload, next.payload]) };
}
