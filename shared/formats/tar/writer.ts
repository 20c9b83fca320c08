// Writes the headers and padding of a tar archive: ustar headers, with PAX records for values that do not fit. Docker,
// containerd and GNU tar can read them.
import type { EntryType, TarEntry } from './entry.ts';
import { BLOCK, FIELD } from './header.ts';

const FLAGS: Readonly<Record<EntryType, string>> = {
  file: '0',
  'hard-link': '1',
  'symbolic-link': '2',
  'character-device': '3',
  'block-device': '4',
  directory: '5',
  fifo: '6',
};

/** Two blocks of zeros. */
export const ARCHIVE_END: Buffer = Buffer.alloc(2 * BLOCK);

const EMPTY = Buffer.alloc(0);

/** Makes an entry with defaults for all missing fields. */
export function tarEntry(
  entry: Pick<TarEntry, 'type'> & Partial<Omit<TarEntry, 'name'>> & { readonly name: Buffer | string },
): TarEntry {
  return {
    linkName: EMPTY,
    mode: entry.type === 'directory' ? 0o755 : 0o644,
    uid: 0,
    gid: 0,
    modified: { seconds: 0, nanoseconds: 0 },
    size: 0,
    major: 0,
    minor: 0,
    attributes: new Map(),
    ...entry,
    name: Buffer.from(entry.name),
  };
}

/** The blocks before an entry's data. `entry.size` must be the size of that data. */
export function writeHeader(entry: TarEntry): Buffer {
  const records = recordsOf(entry);
  const header = block(entry, FLAGS[entry.type]);
  if (records.length === 0) {
    return header;
  }
  const body = Buffer.concat(records.map(([key, value]) => record(key, value)));
  const extension = tarEntry({ type: 'file', name: 'PaxHeaders/entry', size: body.length });
  return Buffer.concat([block(extension, 'x'), body, padding(body.length), header]);
}

/** The zeros after an entry's data. */
export function padding(size: number): Buffer {
  return size % BLOCK === 0 ? EMPTY : Buffer.alloc(BLOCK - (size % BLOCK));
}

function recordsOf(entry: TarEntry): [string, Buffer][] {
  const records: [string, Buffer][] = [];
  const text = (key: string, value: string | number) => records.push([key, Buffer.from(String(value))]);
  if (entry.name.length > FIELD.name[1]) {
    records.push(['path', entry.name]);
  }
  if (entry.linkName.length > FIELD.linkName[1]) {
    records.push(['linkpath', entry.linkName]);
  }
  for (const field of ['uid', 'gid', 'size'] as const) {
    if (!fits(entry[field], FIELD[field][1])) {
      text(field, entry[field]);
    }
  }
  const { seconds, nanoseconds } = entry.modified;
  if (nanoseconds !== 0 || !fits(seconds, FIELD.modified[1])) {
    text('mtime', decimalSeconds(seconds, nanoseconds));
  }
  for (const [name, value] of entry.attributes) {
    records.push([`SCHILY.xattr.${name}`, value]);
  }
  return records;
}

function decimalSeconds(seconds: number, nanoseconds: number): string {
  const isBefore = seconds < 0 && nanoseconds > 0;
  const whole = isBefore ? seconds + 1 : seconds;
  const fraction = String(isBefore ? 1e9 - nanoseconds : nanoseconds).padStart(9, '0');
  return `${isBefore && whole === 0 ? '-' : ''}${whole}${nanoseconds === 0 ? '' : `.${fraction}`}`;
}

/** A record begins with its length, which counts its own digits too. */
function record(key: string, value: Buffer): Buffer {
  const rest = Buffer.concat([Buffer.from(` ${key}=`), value, Buffer.from('\n')]);
  let length = rest.length + String(rest.length).length;
  length = rest.length + String(length).length;
  return Buffer.concat([Buffer.from(String(length)), rest]);
}

function fits(value: number, width: number): boolean {
  return value >= 0 && value < 8 ** (width - 1);
}

function block(entry: TarEntry, flag: string): Buffer {
  const bytes = Buffer.alloc(BLOCK);
  const put = ([offset, length]: readonly [number, number], value: Buffer | string) =>
    Buffer.from(value).copy(bytes, offset, 0, length);
  const octal = (field: readonly [number, number], value: number) =>
    put(field, (fits(value, field[1]) ? value : 0).toString(8).padStart(field[1] - 1, '0'));
  put(FIELD.name, entry.name);
  octal(FIELD.mode, entry.mode);
  octal(FIELD.uid, entry.uid);
  octal(FIELD.gid, entry.gid);
  octal(FIELD.size, entry.size);
  octal(FIELD.modified, entry.modified.seconds);
  put(FIELD.type, flag);
  put(FIELD.linkName, entry.linkName);
  put(FIELD.magic, 'ustar\x0000');
  octal(FIELD.major, entry.major);
  octal(FIELD.minor, entry.minor);
  const sum = bytes.reduce((total, byte) => total + byte, FIELD.checksum[1] * 0x20);
  put(FIELD.checksum, `${sum.toString(8).padStart(6, '0')}\0 `);
  return bytes;
}
