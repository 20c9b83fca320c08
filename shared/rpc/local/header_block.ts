// Writes header blocks (HPACK, RFC 7541). They use no dynamic table, so the same block fits every connection.
import type { OutgoingHttpHeaders } from 'node:http2';

/** Each block begins with this, so no setting of the peer needs an answer. */
const EMPTY_TABLE = 0x20;
const LITERAL = 0;
const LONGEST_PREFIX = 0x7f;

/** Nearly all answers have the same two objects. */
const blocks = new WeakMap<OutgoingHttpHeaders, Buffer>();

/** @param headers never changed later. `:status` comes first, and all texts are ASCII. */
export function headerBlock(headers: OutgoingHttpHeaders): Buffer {
  let block = blocks.get(headers);
  if (block === undefined) {
    const fields = Object.entries(headers).flatMap(([name, value]) => [
      Buffer.of(LITERAL),
      ...textOf(name),
      ...textOf(String(value)),
    ]);
    block = Buffer.concat([Buffer.of(EMPTY_TABLE), ...fields]);
    blocks.set(headers, block);
  }
  return block;
}

function textOf(text: string): Buffer[] {
  const length = [Math.min(text.length, LONGEST_PREFIX)];
  let rest = text.length - LONGEST_PREFIX;
  for (; rest >= 0x80; rest >>= 7) {
    length.push((rest & 0x7f) | 0x80);
  }
  return [Buffer.from(rest < 0 ? length : [...length, rest]), Buffer.from(text, 'latin1')];
}
