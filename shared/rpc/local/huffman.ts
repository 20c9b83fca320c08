// Decodes the Huffman code of HTTP/2's headers (RFC 7541, appendix B). The code is canonical: it counts upwards by length,
// and within one length by symbol. So the lengths alone define it.
import { ProtocolError } from './errors.ts';

/** The length in bits of each byte's code, as a digit of base 36. The last symbol marks the end and is never sent. */
const LENGTHS = Array.from(
  'dnsssssssoussussssssssusssssssss6aacd68baa8b8666555666666678f6ca' +
    'd67777777777777777777777878djde6f56565666577666567655677777fbeds' +
    'kmkkmmmnmnnnnnonoomnonnnnlmnmnnomlkmmnnlnmmolmnnllmlnmnnkmmmnmmn' +
    'qqkjmnmpqqqrrqopjlqrrqrollqqsrrrkoklmllnmmppooqnqrqqrrrrrsrrrrrq' +
    'u',
  (digit) => Number.parseInt(digit, 36),
);
const END_SYMBOL = 256;
const SHORTEST_BITS = 5;
const LONGEST_BITS = 30;

/** The symbols in the order of their codes. */
const SYMBOLS = [...LENGTHS.keys()].sort((one, other) => (LENGTHS[one] ?? 0) - (LENGTHS[other] ?? 0));
/** How many codes have each length. */
const COUNTS = Array.from(
  { length: LONGEST_BITS + 1 },
  (_, bits) => LENGTHS.filter((length) => length === bits).length,
);

/** @returns the bytes as Latin-1 text. @throws ProtocolError */
export function decodeHuffman(bytes: Uint8Array): string {
  const text = Buffer.allocUnsafe(Math.floor((bytes.length * 8) / SHORTEST_BITS));
  let length = 0;
  // The present code has `bits` bits. It lies `offset` behind the first code of that length, which is at `first` in SYMBOLS.
  let bits = 0;
  let offset = 0;
  let first = 0;
  for (let at = 0; at < bytes.length * 8; at += 1) {
    bits += 1;
    offset = 2 * offset + (((bytes[at >> 3] ?? 0) >> (7 - (at & 7))) & 1);
    const count = COUNTS[bits] ?? 0;
    if (offset >= count) {
      offset -= count;
      first += count;
      continue;
    }
    const symbol = SYMBOLS[first + offset] ?? END_SYMBOL;
    if (symbol === END_SYMBOL) {
      throw new ProtocolError('compression', 'a header contains the end symbol');
    }
    text[length++] = symbol;
    bits = offset = first = 0;
  }
  const padding = (1 << bits) - 1;
  if (bits >= 8 || ((bytes.at(-1) ?? 0) & padding) !== padding) {
    throw new ProtocolError('compression', 'a header must be padded with at most seven ones');
  }
  return text.toString('latin1', 0, length);
}
