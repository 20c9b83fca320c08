// Writes header blocks (HPACK, RFC 7541). They use no dynamic table, so the same block fits every connection.
import type { OutgoingHttpHeaders } from 'node:http2';

/** Sets the dynamic table's size to 0. Each block begins with it, so the peer's limit on that size never matters. */
const EMPTY_TABLE = 0x20;
// The static table saves the client a new string for each of these.
const STATUS_200 = Buffer.of(0x88);
const CONTENT_TYPE = Buffer.of(0x0f, 0x10);
const NEW_NAME = Buffer.of(0);
const LONGEST_PREFIX = 0x7f;

/** A cache. Nearly all answers pass the same objects as their headers and trailers. */
const blocks = new WeakMap<OutgoingHttpHeaders, Buffer>();

/** The headers must be ASCII, with `:status` first. Do not change the object later, because its block is cached. */
export function headerBlock(headers: OutgoingHttpHeaders): Buffer {
  let block = blocks.get(headers);
  if (block === undefined) {
    const fields = Object.entries(headers).flatMap(([name, value]) => fieldOf(name, String(value)));
    block = Buffer.concat([Buffer.of(EMPTY_TABLE), ...fields]);
    blocks.set(headers, block);
  }
  return block;
}

function fieldOf(name: string, value: string): Buffer[] {
  if (name === ':status' && value === '200') {
    return [STATUS_200];
  }
  return [...(name === 'content-type' ? [CONTENT_TYPE] : [NEW_NAME, ...textOf(name)]), ...textOf(value)];
}

function textOf(text: string): Buffer[] {
  const length = [Math.min(text.length, LONGEST_PREFIX)];
  let rest = text.length - LONGEST_PREFIX;
  for (; rest >= 0x80; rest >>= 7) {
    length.push((rest & 0x7f) | 0x80);
  }
  return [Buffer.from(rest < 0 ? length : [...length, rest]), Buffer.from(text, 'latin1')];
}
