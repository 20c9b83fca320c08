// Reads Protocol Buffers fields that come in an expected order. It never throws: after anything unexpected `isDone`
// stays false, and the caller gives the bytes to the schema's decoder, which reads every form and names every error.

const MAX_SAFE_VARINT_BYTES = 8;

/** Field numbers must be below 16, so that a tag is one byte. */
export class FieldReader {
  private readonly buffer: Buffer;
  private readonly start: number;
  private readonly end: number;
  private at: number;

  constructor(bytes: Uint8Array, start = 0, end = bytes.length) {
    this.buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.start = start;
    this.end = end;
    this.at = start;
  }

  /** All bytes were read, and all were as expected. */
  get isDone(): boolean {
    return this.at === this.end;
  }

  /** The whole message. */
  get bytes(): Buffer {
    return this.buffer.subarray(this.start, this.end);
  }

  /** Whether a text or a message with this number comes next. */
  has(field: number): boolean {
    return this.at < this.end && this.buffer[this.at] === ((field << 3) | 2);
  }

  /** A safe integer that is not negative. */
  integer(field: number): number {
    return this.at < this.end && this.buffer[this.at] === field << 3 ? this.afterTag() : this.giveUp();
  }

  text(field: number): string {
    const length = this.skip(field);
    return length === 0 ? '' : this.buffer.toString(undefined, this.at - length, this.at);
  }

  message(field: number): FieldReader {
    const length = this.skip(field);
    return new FieldReader(this.buffer, this.at - length, this.at);
  }

  /** The unread bytes. */
  rest(): Buffer {
    const rest = this.buffer.subarray(this.at, this.end);
    this.at = Math.max(this.at, this.end);
    return rest;
  }

  /** Moves behind a text or a message, and returns its length. */
  private skip(field: number): number {
    const length = this.has(field) ? this.afterTag() : this.giveUp();
    if (this.at + length > this.end) {
      return this.giveUp();
    }
    this.at += length;
    return length;
  }

  private afterTag(): number {
    this.at += 1;
    const end = Math.min(this.end, this.at + MAX_SAFE_VARINT_BYTES);
    for (let value = 0, scale = 1; this.at < end; scale *= 0x80) {
      const byte = this.buffer[this.at++] ?? 0;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        return value > Number.MAX_SAFE_INTEGER ? this.giveUp() : value;
      }
    }
    return this.giveUp();
  }

  private giveUp(): 0 {
    this.at = this.end + 1;
    return 0;
  }
}
