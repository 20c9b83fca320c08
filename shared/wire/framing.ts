// Puts an encoded message into another one, and finds it there without decoding it. Tasks need that to share their specs.
// Protocol Buffers allow fields in any order, so the bytes of a message may be joined from pieces.
import protobuf from 'protobufjs';
import { asBuffer, refusingDamage } from './schema.ts';

/** A tag has the field's number above three bits of wire type. */
const TYPE_BITS = 3;
const TYPE_MASK = 7;
const LENGTH_DELIMITED = 2;
const NO_BYTES = Buffer.alloc(0);

/** As the generated descriptor has it. */
interface Field {
  readonly id: number;
}

/** The bytes of a field that holds these encoded messages. */
export function framed({ id }: Field, messages: readonly Uint8Array[]): Buffer {
  const writer = protobuf.Writer.create();
  for (const message of messages) {
    writer.uint32((id << TYPE_BITS) | LENGTH_DELIMITED).bytes(message);
  }
  return asBuffer(writer.finish());
}

/**
 * The encoded messages in one field, and the bytes of all other fields.
 * @param name of the outer message, for the error `malformed-message`
 */
export function unframed(
  name: string,
  field: Field,
  bytes: Uint8Array,
): { messages: Buffer[]; rest: Buffer } {
  const { chosen, rest } = partitioned(name, bytes, (id) => id === field.id);
  return refusingDamage(name, () => {
    const reader = protobuf.Reader.create(chosen);
    const messages: Buffer[] = [];
    while (reader.pos < reader.len) {
      if ((reader.uint32() & TYPE_MASK) !== LENGTH_DELIMITED) {
        throw new TypeError(`field ${field.id} holds no message`);
      }
      messages.push(asBuffer(reader.bytes()));
    }
    return { messages, rest };
  });
}

/** Divides a message into two, by the numbers of its fields. Neighbours that stay together are not copied. */
export function partitioned(
  name: string,
  bytes: Uint8Array,
  isChosen: (id: number) => boolean,
): { chosen: Buffer; rest: Buffer } {
  const buffer = asBuffer(bytes);
  const chosen: Span[] = [];
  const rest: Span[] = [];
  refusingDamage(name, () => {
    const reader = protobuf.Reader.create(buffer);
    while (reader.pos < reader.len) {
      const start = reader.pos;
      const tag = reader.uint32();
      reader.skipType(tag & TYPE_MASK);
      const spans = isChosen(tag >>> TYPE_BITS) ? chosen : rest;
      const last = spans.at(-1);
      if (last?.end === start) {
        last.end = reader.pos;
      } else {
        spans.push({ start, end: reader.pos });
      }
    }
  });
  return { chosen: joined(buffer, chosen), rest: joined(buffer, rest) };
}

interface Span {
  readonly start: number;
  end: number;
}

function joined(buffer: Buffer, spans: readonly Span[]): Buffer {
  const pieces = spans.map(({ start, end }) => buffer.subarray(start, end));
  return pieces.length > 1 ? Buffer.concat(pieces) : (pieces[0] ?? NO_BYTES);
}
