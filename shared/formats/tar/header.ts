// Parses the header block of 512 bytes before each entry, in the formats of POSIX ustar, GNU tar and Unix V7. Extended headers
// are in `extensions.ts`.
import { TarError, type Timestamp } from './entry.ts';

export const BLOCK = 512;

/** Offset and length of each field (POSIX.1-2017, pax, "ustar Interchange Format"). */
export const FIELD = {
  name: [0, 100],
  mode: [100, 8],
  uid: [108, 8],
  gid: [116, 8],
  size: [124, 12],
  modified: [136, 12],
  checksum: [148, 8],
  type: [156, 1],
  linkName: [157, 100],
  magic: [257, 8],
  major: [329, 8],
  minor: [337, 8],
  prefix: [345, 155],
} as const;

type Field = readonly [offset: number, length: number];

const SPACE = 0x20;
const ZERO = 0x30;
const SEVEN = 0x37;
const EMPTY = Buffer.alloc(0);

export interface Header {
  /** The type flag as a letter; NUL is read as `0`. */
  readonly type: string;
  readonly name: Buffer;
  readonly linkName: Buffer;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  readonly modified: Timestamp;
  readonly major: number;
  readonly minor: number;
  /** GNU tar's own format, whose fields after the link name differ from ustar's. */
  readonly isGnu: boolean;
}

/** Whether this is a block of zeros, which ends an archive. */
export function isZeroBlock(block: Buffer): boolean {
  return block[0] === 0 && block.every((byte) => byte === 0);
}

/** Parses a block with a correct checksum. @throws TarError for a malformed number */
export function parseHeader(block: Buffer): Header {
  const magic = block.toString('latin1', FIELD.magic[0], FIELD.magic[0] + FIELD.magic[1]);
  const isGnu = magic === 'ustar  \0';
  const isUstar = magic.startsWith('ustar\0');
  const hasDevice = isGnu || isUstar;
  const flag = block[FIELD.type[0]] ?? 0;
  return {
    type: flag === 0 ? '0' : String.fromCharCode(flag),
    name: isUstar ? withPrefix(block) : text(block, FIELD.name),
    linkName: text(block, FIELD.linkName),
    mode: number(block, FIELD.mode),
    uid: number(block, FIELD.uid),
    gid: number(block, FIELD.gid),
    size: number(block, FIELD.size),
    modified: { seconds: number(block, FIELD.modified), nanoseconds: 0 },
    major: hasDevice ? number(block, FIELD.major) : 0,
    minor: hasDevice ? number(block, FIELD.minor) : 0,
    isGnu,
  };
}

function withPrefix(block: Buffer): Buffer {
  const name = text(block, FIELD.name);
  const prefix = text(block, FIELD.prefix);
  return prefix.length === 0 ? name : Buffer.concat([prefix, Buffer.from('/'), name]);
}

/** Copies the text, because the memory of the block is reused. */
function text(block: Buffer, [offset, length]: Field): Buffer {
  if (block[offset] === 0) {
    return EMPTY;
  }
  const end = block.indexOf(0, offset);
  return Buffer.from(block.subarray(offset, end < 0 ? offset + length : Math.min(end, offset + length)));
}

/** Reads octal digits, or GNU tar's binary form of large numbers. @throws TarError */
export function number(block: Buffer, [offset, length]: Field): number {
  const first = block[offset] ?? 0;
  if (first >= 0x80) {
    return binaryNumber(block.subarray(offset, offset + length));
  }
  let value = 0;
  let at = offset;
  const end = offset + length;
  while (at < end && (block[at] === SPACE || block[at] === 0)) {
    at += 1;
  }
  for (; at < end; at += 1) {
    const byte = block[at] ?? 0;
    if (byte === SPACE || byte === 0) {
      break;
    }
    if (byte < ZERO || byte > SEVEN) {
      throw new TarError(`a header holds '${block.toString('latin1', offset, end)}' where a number belongs`);
    }
    value = value * 8 + byte - ZERO;
  }
  return value;
}

/** Big-endian. The top bit marks the binary form, and the next one is the sign (GNU tar manual, "Extensions"). */
function binaryNumber(bytes: Buffer): number {
  let value = BigInt(`0x${bytes.toString('hex')}`);
  const bits = BigInt(bytes.length * 8 - 1);
  value &= (1n << bits) - 1n;
  if (value >> (bits - 1n) === 1n) {
    value -= 1n << bits;
  }
  const result = Number(value);
  if (!Number.isSafeInteger(result)) {
    throw new TarError('a header holds a number that is too large');
  }
  return result;
}

/** Whether the checksum is correct: the sum of all bytes, with spaces in place of the checksum. Old programs used signed bytes. */
export function hasChecksum(block: Buffer): boolean {
  const [start, length] = FIELD.checksum;
  const stored = Number.parseInt(block.toString('latin1', start, start + length).trim(), 8);
  let sum = length * SPACE;
  let high = 0;
  for (let at = 0; at < BLOCK; at += 1) {
    if (at < start || at >= start + length) {
      const byte = block[at] ?? 0;
      sum += byte;
      high += byte >> 7;
    }
  }
  return stored === sum || stored === sum - high * 256;
}
