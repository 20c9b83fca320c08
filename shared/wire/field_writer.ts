// Writes Protocol Buffers fields straight into a buffer. It knows no schema.
import type { Sliced } from '../async/slices.ts';

const FIRST_BYTES = 1_024;
/** A tag and a varint of 64 bits. */
const MAX_HEAD_BYTES = 15;
/** Up to this length a loop copies a text faster than a call into Node does. Its length also fits one byte. */
const SHORT_TEXT = 64;

/** A writer is used again unless its buffer is larger than this. */
const MAX_KEPT_BYTES = 4 * 1024 * 1024;
/** Larger fields of bytes are not copied into the buffer, because closing each outer message would move them again. */
const LARGE_BYTES = 16 * 1024;

interface Large {
  at: number;
  readonly bytes: Uint8Array;
}

const NO_LARGE: readonly Large[] = [];

interface Range {
  readonly least: bigint;
  readonly most: bigint;
}

const INT64: Range = { least: -(2n ** 63n), most: 2n ** 63n - 1n };
const UINT64: Range = { least: 0n, most: 2n ** 64n - 1n };

type Parts = readonly [Buffer, ...Uint8Array[]];

/** Idle writers. Nested and sliced calls each need their own. */
const spare: FieldWriter[] = [];

/** The bytes of one message. `write` must not keep the writer. */
export function written(write: (writer: FieldWriter) => void): Buffer {
  return joined(writtenParts(write));
}

/** As `written`, for a message that takes long to write. */
export function* writtenInSlices(write: (writer: FieldWriter) => Sliced<void>): Sliced<Buffer> {
  const writer = spare.pop() ?? new FieldWriter();
  yield* write(writer);
  return joined(release(writer));
}

/** As `written`, but large fields of bytes are not copied. They are among the parts themselves. */
export function writtenParts(write: (writer: FieldWriter) => void): Parts {
  const writer = spare.pop() ?? new FieldWriter();
  write(writer);
  return release(writer);
}

function joined(parts: Parts): Buffer {
  return parts.length === 1 ? parts[0] : Buffer.concat(parts);
}

function release(writer: FieldWriter): Parts {
  const parts = writer.take();
  if (writer.capacity <= MAX_KEPT_BYTES) {
    spare.push(writer);
  }
  return parts;
}

export class FieldWriter {
  private buffer = Buffer.allocUnsafe(FIRST_BYTES);
  private at = 0;
  /** Large bytes in their order, each with its place in the buffer. */
  private readonly large: Large[] = [];

  get capacity(): number {
    return this.buffer.length;
  }

  /** An `int64`, `bool` or enum. Zero is written too. A value beyond the type's range becomes the nearest one. */
  integer(field: number, value: number): void {
    this.within(field, value, INT64);
  }

  /** The same for a `uint64`. */
  unsigned(field: number, value: number): void {
    this.within(field, value, UINT64);
  }

  double(field: number, value: number): void {
    this.reserve(MAX_HEAD_BYTES);
    this.varint((field << 3) | 1);
    this.at = this.buffer.writeDoubleLE(value, this.at);
  }

  private within(field: number, value: number, { least, most }: Range): void {
    this.reserve(MAX_HEAD_BYTES);
    this.varint(field << 3);
    if (value >= 0 && Number.isSafeInteger(value)) {
      this.varint(value);
      return;
    }
    const whole = value <= least ? least : value >= most ? most : BigInt(Math.trunc(value) || 0);
    let rest = BigInt.asUintN(64, whole);
    for (; rest > 0x7fn; rest >>= 7n) {
      this.buffer[this.at++] = Number(rest & 0x7fn) | 0x80;
    }
    this.buffer[this.at++] = Number(rest);
  }

  text(field: number, value: string): void {
    const start = this.open(field);
    this.reserve(value.length * 3);
    this.at += this.copyAscii(value) ? value.length : this.buffer.write(value, start);
    this.close(start);
  }

  /** Bytes, or a message that is encoded already. */
  message(field: number, bytes: Uint8Array): void {
    this.reserve(MAX_HEAD_BYTES);
    this.varint((field << 3) | 2);
    this.varint(bytes.length);
    if (bytes.length < LARGE_BYTES) {
      this.fields(bytes);
    } else {
      this.large.push({ at: this.at, bytes });
    }
  }

  /** Fields that are encoded already. */
  fields(bytes: Uint8Array): void {
    this.reserve(bytes.length);
    this.buffer.set(bytes, this.at);
    this.at += bytes.length;
  }

  /** Begins a nested message. Pass the result to `close`. */
  open(field: number): number {
    this.reserve(MAX_HEAD_BYTES);
    this.varint((field << 3) | 2);
    this.at += 1;
    return this.at;
  }

  /** `open` left one byte for the length. A longer length moves the content. */
  close(start: number): void {
    const buffered = this.at - start;
    if (buffered <= 0x7f && this.large.length === 0) {
      this.buffer[start - 1] = buffered;
    } else {
      this.closeLong(start, buffered);
    }
  }

  private closeLong(start: number, buffered: number): void {
    const inside =
      this.large.length === 0
        ? NO_LARGE
        : this.large.slice(this.large.findLastIndex(({ at }) => at <= start) + 1);
    let length = buffered;
    for (const { bytes } of inside) {
      length += bytes.length;
    }
    if (length > 0x7f) {
      const more = Math.floor((31 - Math.clz32(length)) / 7);
      this.reserve(more);
      this.buffer.copyWithin(start + more, start, this.at);
      for (const one of inside) {
        one.at += more;
      }
    }
    this.at = start - 1;
    this.varint(length);
    this.at += buffered;
  }

  /** A copy of the buffer, cut apart where large bytes belong. It empties the writer. */
  take(): Parts {
    const copy = Buffer.allocUnsafe(this.at);
    this.buffer.copy(copy, 0, 0, this.at);
    this.at = 0;
    if (this.large.length === 0) {
      return [copy];
    }
    const large = this.large.splice(0);
    const rest = large.flatMap(({ at, bytes }, index) => [bytes, copy.subarray(at, large[index + 1]?.at)]);
    return [copy.subarray(0, large[0]?.at), ...rest.filter(({ length }) => length > 0)];
  }

  private copyAscii(value: string): boolean {
    if (value.length > SHORT_TEXT) {
      return false;
    }
    const { buffer, at } = this;
    let seen = 0;
    for (let index = 0; index < value.length; index += 1) {
      const code = value.charCodeAt(index);
      buffer[at + index] = code;
      seen |= code;
    }
    return seen < 0x80;
  }

  private varint(value: number): void {
    let rest = value;
    for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) {
      this.buffer[this.at++] = (rest & 0x7f) | 0x80;
    }
    this.buffer[this.at++] = rest;
  }

  private reserve(bytes: number): void {
    if (this.at + bytes > this.buffer.length) {
      const larger = Buffer.allocUnsafe((this.at + bytes) * 2);
      this.buffer.copy(larger, 0, 0, this.at);
      this.buffer = larger;
    }
  }
}
