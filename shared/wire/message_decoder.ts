// Reads any message by its layout, from bytes that may be hostile. Fields may come in any order, and the last one of a
// number counts. Unknown fields are skipped. The format is in the Protocol Buffers encoding guide.
import { malformed } from './fields.ts';
import { type Field, type Layout, WIRE, type WireObject } from './layout.ts';

const MAX_VARINT_BYTES = 10;
/** Seven bytes carry 49 bits, which a double holds exactly. */
const EXACT_VARINT_BYTES = 7;

/**
 * Byte fields of the result are parts of `bytes`. An unknown value of an enum stays a number.
 * @param name of the message, for errors
 * @throws SkeinError `malformed-message`
 */
export function readMessage(name: string, layout: Layout, bytes: Uint8Array): WireObject {
  const buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return new Decoder(name, buffer).message(layout, buffer.length);
}

class Decoder {
  private readonly name: string;
  private readonly buffer: Buffer;
  private at = 0;

  constructor(name: string, buffer: Buffer) {
    this.name = name;
    this.buffer = buffer;
  }

  message(layout: Layout, end: number): WireObject {
    const message = blankMessage(layout);
    while (this.at < end) {
      const tag = this.varint(end, 'uint32');
      const field = layout.byNumber[tag >>> 3];
      if (field?.wire === (tag & 7)) {
        put(message, field, this.value(field, end));
      } else {
        this.skip(tag & 7, end);
      }
    }
    return message;
  }

  private value(field: Field, end: number): unknown {
    switch (field.kind) {
      case 'string': {
        const start = this.pass(this.varint(end), end);
        return start === this.at ? '' : this.buffer.toString(undefined, start, this.at);
      }
      case 'message': {
        const length = this.varint(end);
        this.at = this.pass(length, end);
        return this.message(field.inner, this.at + length);
      }
      case 'bytes':
        return this.buffer.subarray(this.pass(this.varint(end), end), this.at);
      case 'double':
        return this.buffer.readDoubleLE(this.pass(8, end));
      case 'enum': {
        const number = this.varint(end, 'uint32') | 0;
        return field.names.get(number) ?? number;
      }
      case 'bool':
        return this.varint(end) !== 0;
      default:
        return this.varint(end, field.kind);
    }
  }

  /** Groups are refused, because no release writes them. */
  private skip(wire: number, end: number): void {
    if (wire === WIRE.VARINT) {
      this.varint(end);
    } else if (wire === WIRE.LENGTH) {
      this.pass(this.varint(end), end);
    } else if (wire === WIRE.FIXED64 || wire === WIRE.FIXED32) {
      this.pass(wire === WIRE.FIXED64 ? 8 : 4, end);
    } else {
      throw malformed(this.name, `has a field of wire type ${wire}`);
    }
  }

  /** Moves behind so many bytes, and returns where they begin. */
  private pass(length: number, end: number): number {
    const start = this.at;
    if (length > end - start) {
      throw malformed(this.name, 'is cut off');
    }
    this.at = start + length;
    return start;
  }

  /** A number beyond 2^53 is rounded. */
  private varint(end: number, kind: 'uint32' | 'uint64' | 'int64' = 'uint64'): number {
    const { buffer, at: start } = this;
    const last = Math.min(end, start + MAX_VARINT_BYTES);
    // The low part and the high part are summed apart, so that both are exact.
    let low = 0;
    let high = 0;
    for (let at = start, scale = 1; at < last; at += 1) {
      const byte = buffer[at] ?? 0;
      if (at - start < EXACT_VARINT_BYTES) {
        low += (byte & 0x7f) * scale;
        scale *= 0x80;
      } else {
        high |= (byte & 0x7f) << (7 * (at - start - EXACT_VARINT_BYTES));
      }
      if (byte < 0x80) {
        this.at = at + 1;
        return kind === 'uint32' ? low >>> 0 : high === 0 ? low : low + highPart(high, kind);
      }
    }
    throw malformed(this.name, 'is cut off');
  }
}

/** @param bits the number's bits from the 49th on, of which 15 count */
function highPart(bits: number, kind: 'uint64' | 'int64'): number {
  return (kind === 'int64' ? (bits << 17) >> 17 : bits & 0x7fff) * 2 ** 49;
}

function blankMessage({ blank, collections }: Layout): WireObject {
  const message = { ...blank };
  for (const { name, form } of collections) {
    message[name] = form === 'map' ? {} : [];
  }
  return message;
}

function put(message: WireObject, field: Field, value: unknown): void {
  if (field.form === 'repeated') {
    (message[field.name] as unknown[]).push(value);
  } else if (field.form === 'map') {
    putEntry(message[field.name] as WireObject, field, value as WireObject);
  } else {
    if (field.union !== undefined) {
      const before = message[field.union];
      if (typeof before === 'string') {
        message[before] = undefined;
      }
      message[field.union] = field.name;
    }
    message[field.name] = value;
  }
}

function putEntry(map: WireObject, field: Field, entry: WireObject): void {
  const key = String(entry['key']);
  const [, values = field] = field.inner.fields;
  // An absent message stands for an empty one.
  const value = entry['value'] ?? blankMessage(values.inner);
  if (key === '__proto__') {
    Object.defineProperty(map, key, { value, enumerable: true, writable: true, configurable: true });
  } else {
    map[key] = value;
  }
}
