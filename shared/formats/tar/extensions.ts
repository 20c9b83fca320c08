// Collects the extended headers before an entry, and applies them to the entry's own header. They are PAX headers, for one
// entry or for all that follow, and GNU tar's long names.
import { TarError, type TarEntry } from './entry.ts';
import type { Header } from './header.ts';
import { decimal, type PaxRecord, parseRecords, timestamp } from './records.ts';

const ATTRIBUTE = 'SCHILY.xattr.';
const NO_ATTRIBUTES: ReadonlyMap<string, Buffer> = new Map();

/** Type flags of extended headers. Solaris wrote `X` for `x`. */
export const EXTENSION_TYPES = 'xXgLK';

/** Fields that an extended header may replace. */
export type EntryFields = Omit<TarEntry, 'type'>;

export class Extensions {
  private readonly global = new Map<string, Buffer>();
  private local: PaxRecord[] = [];
  private longName: Buffer | undefined;
  private longLink: Buffer | undefined;

  add(type: string, body: Buffer): void {
    switch (type) {
      case 'L':
        this.longName = untilZero(body);
        return;
      case 'K':
        this.longLink = untilZero(body);
        return;
      case 'g':
        for (const { key, value } of parseRecords(body)) {
          this.global.set(key, value);
        }
        return;
      default:
        this.local.push(...parseRecords(body));
    }
  }

  /** Returns the fields of an entry after all replacements, and the PAX records that are valid for it. */
  apply(header: Header): { readonly fields: EntryFields; readonly records: readonly PaxRecord[] } {
    const records =
      this.global.size === 0
        ? this.local
        : [...[...this.global].map(([key, value]) => ({ key, value })), ...this.local];
    const plain: EntryFields = {
      name: this.longName ?? header.name,
      linkName: this.longLink ?? header.linkName,
      mode: header.mode & 0o7777,
      uid: header.uid,
      gid: header.gid,
      modified: header.modified,
      size: header.size,
      major: header.major,
      minor: header.minor,
      attributes: NO_ATTRIBUTES,
    };
    this.local = [];
    this.longName = undefined;
    this.longLink = undefined;
    return { fields: records.length === 0 ? plain : overlay(plain, records), records };
  }
}

/** Later records replace earlier ones. An empty value restores the header's own field (POSIX), except for attributes. */
function overlay(plain: EntryFields, records: readonly PaxRecord[]): EntryFields {
  const fields = { ...plain };
  const attributes = new Map<string, Buffer>();
  for (const { key, value } of records) {
    if (key.startsWith(ATTRIBUTE)) {
      attributes.set(key.slice(ATTRIBUTE.length), value);
      continue;
    }
    const isEmpty = value.length === 0;
    switch (key) {
      case 'path':
      case 'GNU.sparse.name':
        fields.name = isEmpty ? plain.name : checked(key, value);
        break;
      case 'linkpath':
        fields.linkName = isEmpty ? plain.linkName : checked(key, value);
        break;
      case 'uid':
      case 'gid':
      case 'size':
        fields[key] = isEmpty ? plain[key] : decimal(key, value);
        break;
      case 'mtime':
        fields.modified = isEmpty ? plain.modified : timestamp(key, value);
        break;
      default:
    }
  }
  return { ...fields, attributes };
}

/** The kernel would cut a name at its first zero byte, so such a name is refused. */
function checked(key: string, value: Buffer): Buffer {
  if (value.includes(0)) {
    throw new TarError(`the extended header ${key} holds a zero byte`);
  }
  return value;
}

function untilZero(body: Buffer): Buffer {
  const end = body.indexOf(0);
  return Buffer.from(end < 0 ? body : body.subarray(0, end));
}
