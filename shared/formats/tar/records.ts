// Parses the records of PAX extended headers. They replace fields of the next header, or add new ones.
import { TarError, type Timestamp } from './entry.ts';

const SPACE = 0x20;
const EQUALS = 0x3d;
const LINE_FEED = 0x0a;
/** Digits in the length of a record. Enough for the largest header that is read. */
const LENGTH_DIGITS_MAX = 10;

export interface PaxRecord {
  readonly key: string;
  readonly value: Buffer;
}

/** Each record is `LENGTH KEY=VALUE` with a line feed. @throws TarError for a malformed one */
export function parseRecords(bytes: Buffer): PaxRecord[] {
  const records: PaxRecord[] = [];
  for (let at = 0; at < bytes.length;) {
    const space = bytes.indexOf(SPACE, at);
    const digits = space < 0 ? '' : bytes.toString('latin1', at, Math.min(space, at + LENGTH_DIGITS_MAX + 1));
    const end = at + (/^\d{1,10}$/.test(digits) ? Number(digits) : 0);
    const equals = bytes.indexOf(EQUALS, space);
    if (end > bytes.length || equals < 0 || equals >= end || bytes[end - 1] !== LINE_FEED) {
      throw new TarError('an extended header is malformed');
    }
    records.push({
      key: bytes.toString('utf8', space + 1, equals),
      value: Buffer.from(bytes.subarray(equals + 1, end - 1)),
    });
    at = end;
  }
  return records;
}

/** @throws TarError */
export function decimal(record: string, value: Buffer): number {
  const text = value.toString('latin1');
  const result = /^-?\d{1,19}$/.test(text) ? Number(text) : Number.NaN;
  if (!Number.isSafeInteger(result)) {
    throw new TarError(`the extended header ${record} holds no number: '${text.slice(0, 40)}'`);
  }
  return result;
}

/** Seconds since 1970 with any number of decimals. @throws TarError */
export function timestamp(record: string, value: Buffer): Timestamp {
  const text = value.toString('latin1');
  const [, sign, whole, fraction = ''] = /^(-?)(\d{1,15})(?:\.(\d*))?$/.exec(text) ?? [];
  if (whole === undefined) {
    throw new TarError(`the extended header ${record} holds no time: '${text.slice(0, 40)}'`);
  }
  const nanoseconds = Number(fraction.slice(0, 9).padEnd(9, '0'));
  if (sign !== '-') {
    return { seconds: Number(whole), nanoseconds };
  }
  return nanoseconds === 0
    ? { seconds: 0 - Number(whole), nanoseconds }
    : { seconds: -Number(whole) - 1, nanoseconds: 1e9 - nanoseconds };
}
