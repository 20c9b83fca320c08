// Random trees of files as tar archives, and GNU tar as the judge of what came out of them.
import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import type { EntryType, TarEntry } from '../../../shared/formats/tar/entry.ts';
import { ARCHIVE_END, padding, tarEntry, writeHeader } from '../../../shared/formats/tar/writer.ts';

/** The directory that all files lie in. */
export const TOP = 'top';

export interface Member {
  readonly entry: TarEntry;
  readonly content: Buffer;
}

const bytes = (minLength: number, maxLength: number) =>
  fc.uint8Array({ minLength, maxLength }).map((array) => Buffer.from(array));

/** Any valid name. Some are short, so that entries meet. */
const name = fc.oneof(
  { weight: 3, arbitrary: fc.constantFrom('a', 'b', 'c').map((text) => Buffer.from(text)) },
  {
    weight: 2,
    arbitrary: bytes(1, 130)
      .map((array) => Buffer.from(array.map((byte) => (byte === 0 || byte === 0x2f ? 0xe9 : byte))))
      .filter((array) => !/^(?:\.{1,2}|\.wh\..*)$/s.test(array.toString('latin1'))),
  },
);
const path = fc
  .array(name, { minLength: 1, maxLength: 3 })
  .map((names) =>
    Buffer.concat([TOP, ...names].flatMap((part) => [Buffer.from('/'), Buffer.from(part)]).slice(1)),
  );
const owner = fc.oneof(
  fc.constantFrom(0, 1000, 2_097_152, 12_011_476),
  fc.integer({ min: 0, max: 2 ** 32 - 2 }),
);
const modified = fc.record({
  seconds: fc.integer({ min: -(2 ** 31), max: 2 ** 33 }),
  nanoseconds: fc.oneof(fc.constant(0), fc.integer({ min: 0, max: 999_999_999 })),
});
/**
 * A capability set of the kernel's revision 2, or an attribute of the user's own. One at most: file systems list several in
 * an order of their own.
 */
const attributes = fc.oneof(
  { weight: 3, arbitrary: fc.constant(new Map<string, Buffer>()) },
  bytes(4, 4).map((permitted) => {
    const value = Buffer.concat([Buffer.from([1, 0, 0, 2]), permitted, Buffer.alloc(12)]);
    return new Map([['security.capability', value]]);
  }),
  bytes(0, 40).map((value) => new Map([['user.any', value]])),
);
const TYPES: readonly EntryType[] = [
  'file',
  'file',
  'directory',
  'symbolic-link',
  'hard-link',
  'character-device',
  'block-device',
  'fifo',
];

/** Data with stretches of zeros, which GNU tar packs as holes. */
const content = fc
  .array(
    fc.oneof(
      bytes(1, 600),
      fc.integer({ min: 1, max: 30_000 }).map((length) => Buffer.alloc(length)),
    ),
    {
      maxLength: 4,
    },
  )
  .map((parts) => Buffer.concat(parts));

/** Any file, without regard to others. */
export const member: fc.Arbitrary<Member> = fc
  .record({
    type: fc.constantFrom(...TYPES),
    name: path,
    linkName: path,
    mode: fc.integer({ min: 0, max: 0o7777 }),
    uid: owner,
    gid: owner,
    modified,
    attributes,
    major: fc.integer({ min: 1, max: 4095 }),
    minor: fc.integer({ min: 0, max: 100_000 }),
    content,
  })
  .map(({ content: data, ...fields }) => {
    const isFile = fields.type === 'file';
    const isLink = fields.type === 'symbolic-link' || fields.type === 'hard-link';
    return {
      entry: tarEntry({
        ...fields,
        size: isFile ? data.length : 0,
        linkName: isLink ? fields.linkName : Buffer.alloc(0),
        attributes: isFile || fields.type === 'directory' ? fields.attributes : new Map(),
      }),
      content: isFile ? data : Buffer.alloc(0),
    };
  });

/**
 * Each name once, below directories that the archive has, and one directory after the other: GNU tar sets the time of a
 * directory when it leaves it, and does not mend it when it comes back.
 */
export function consistent(members: readonly Member[]): Member[] {
  const kinds = new Map<string, EntryType>([[TOP, 'directory']]);
  const result: Member[] = [];
  for (const one of members.toSorted((left, right) => Buffer.compare(left.entry.name, right.entry.name))) {
    const key = one.entry.name.toString('latin1');
    const names = key.split('/');
    const parents = names.slice(1).map((_, index) => names.slice(0, index + 1).join('/'));
    const { type, linkName } = one.entry;
    const isLinkable = type !== 'hard-link' || isLinkTarget(kinds.get(linkName.toString('latin1')));
    if (kinds.has(key) || !isLinkable || parents.some((parent) => isLinkTarget(kinds.get(parent)))) {
      continue;
    }
    for (const parent of parents.filter((path) => !kinds.has(path))) {
      kinds.set(parent, 'directory');
      result.push(directory(Buffer.from(parent, 'latin1')));
    }
    kinds.set(key, type);
    result.push(one);
  }
  return result;
}

function directory(path: Buffer): Member {
  return { entry: tarEntry({ type: 'directory', name: path }), content: Buffer.alloc(0) };
}

function isLinkTarget(type: EntryType | undefined): boolean {
  return type !== undefined && type !== 'directory';
}

export function archiveOf(members: readonly Member[]): Buffer {
  const blocks = [directory(Buffer.from(`${TOP}/`)), ...members].flatMap(({ entry, content: data }) => [
    writeHeader(entry),
    data,
    padding(data.length),
  ]);
  return Buffer.concat([...blocks, ARCHIVE_END]);
}

/** Flags of GNU tar. */
export const ATTRIBUTES = ['--xattrs', '--xattrs-include=*', '--numeric-owner'];
/** The tree as one archive that depends on nothing else. */
export function packed(root: string): Buffer {
  const plain = ['--format=posix', '--pax-option=exthdr.name=x,delete=atime,delete=ctime', '--sort=name'];
  return execFileSync('tar', ['-C', root, ...plain, ...ATTRIBUTES, '-cf', '-', TOP], {
    maxBuffer: 64 * 1024 * 1024,
  });
}
