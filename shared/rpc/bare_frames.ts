// The wire format of bare calls. A bare call has a TLS connection of its own, which saves both ends the processor time of
// HTTP/2. A download is a bare call with a stream of bytes as its answer. An upload is one with a stream of requests.
//
// A frame is one byte for its kind, four for its length, and that many bytes. The caller sends two frames of kind 0, as gRPC
// would: the method's path and the request. The server sends `data` frames and then one `end`.
//
// The request of an upload is empty. The server's `data` frames are empty too, and only show that it lives. After the first of
// them, the caller sends its messages as frames of kind 0.
import { SkeinError } from '../errors.ts';
import { PREFIX_BYTES } from './message_reader.ts';

/** Its name in the TLS handshake (ALPN). Earlier releases know it by this name. */
export const BARE_PROTOCOL = 'skein-download/1';

/** `end` is empty, or has the error. */
export const FRAME = { data: 0, end: 1 } as const;

/** Above the longest error, whose text and data may each take six bytes for a character. */
const END_MAX_BYTES = 64 * 1024;

export function framePrefix(kind: number, length: number): Buffer {
  const prefix = Buffer.allocUnsafe(PREFIX_BYTES);
  prefix[0] = kind;
  prefix.writeUInt32BE(length, 1);
  return prefix;
}

/** Reads the server's frames. Data is passed on as it comes, so a frame's length costs no memory. */
export class FrameReader {
  /** The content of the `end` frame, when it is whole. Later bytes are ignored. */
  end: Buffer | undefined;
  private readonly onData: (bytes: Buffer, from: number, to: number) => void;
  private readonly prefix = Buffer.alloc(PREFIX_BYTES);
  private prefixFilled = 0;
  /** Bytes that the present frame still lacks. */
  private left = 0;
  private ending: Buffer | undefined;

  constructor(onData: (bytes: Buffer, from: number, to: number) => void) {
    this.onData = onData;
  }

  /** @throws SkeinError `download-malformed` */
  write(bytes: Buffer, length: number): void {
    for (let at = 0; at < length && this.end === undefined; ) {
      const to = Math.min(length, at + (this.left > 0 ? this.left : PREFIX_BYTES - this.prefixFilled));
      if (this.left === 0) {
        this.readPrefix(bytes, at, to);
      } else if (this.ending === undefined) {
        this.onData(bytes, at, to);
        this.left -= to - at;
      } else {
        this.left -= bytes.copy(this.ending, this.ending.length - this.left, at, to);
      }
      this.end = this.left === 0 ? this.ending : undefined;
      at = to;
    }
  }

  private readPrefix(bytes: Buffer, from: number, to: number): void {
    this.prefixFilled =
      (this.prefixFilled + bytes.copy(this.prefix, this.prefixFilled, from, to)) % PREFIX_BYTES;
    if (this.prefixFilled > 0) {
      return;
    }
    this.left = this.prefix.readUInt32BE(1);
    if (this.prefix[0] === FRAME.end && this.left <= END_MAX_BYTES) {
      this.ending = Buffer.alloc(this.left);
    } else if (this.prefix[0] !== FRAME.data) {
      throw new SkeinError('invalid', 'download-malformed', 'the manager sent a frame that no download has');
    }
  }
}
