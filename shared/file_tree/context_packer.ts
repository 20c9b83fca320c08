// Packs the context of a build: a folder without what its .dockerignore names. It does without TreePacker, whose system calls take
// longer to load than a build from the cache may take. So owners, extended attributes and special files stay behind.
import { closeSync, lstatSync, openSync, readdirSync, readlinkSync, readSync, type Stats } from 'node:fs';
import { BLOCK, hasChecksum } from '../formats/tar/header.ts';
import { ARCHIVE_END, padding, tarEntry, writeHeader } from '../formats/tar/writer.ts';
import type { IgnoreRules } from './ignore_rules.ts';
import { bytesOf, readable, textOf } from './names.ts';

/** Small files share a chunk. The daemon works on one while the next is packed. */
const CHUNK_BYTES = 256 * 1024;

/** The name in the archive of a Dockerfile that is no part of the context. No COPY sees it. */
export const OUTSIDE_DOCKERFILE = '.dockerfile.outside';

export function* packContext(folder: string, rules: IgnoreRules): Generator<Buffer> {
  const waiting: Buffer[] = [];
  let bytes = 0;
  for (const part of packFolder(`${textOf(Buffer.from(folder))}/`, '', rules)) {
    waiting.push(part);
    bytes += part.length;
    if (bytes >= CHUNK_BYTES) {
      yield Buffer.concat(waiting.splice(0));
      bytes = 0;
    }
  }
  yield Buffer.concat([...waiting, ARCHIVE_END]);
}

function* packFolder(root: string, prefix: string, rules: IgnoreRules): Generator<Buffer> {
  for (const name of readdirSync(bytesOf(root + prefix), 'latin1').map((one) => prefix + one)) {
    const path = bytesOf(root + name);
    const isWanted = !rules.ignores(readable(name));
    const status =
      isWanted || rules.mayWantBelow(readable(name)) ? lstatSync(path, { throwIfNoEntry: false }) : undefined;
    if (status !== undefined && isWanted) {
      yield* packEntry(path, bytesOf(name), status);
    }
    if (status?.isDirectory() === true) {
      yield* packFolder(root, `${name}/`, rules);
    }
  }
}

function* packEntry(path: Buffer, name: Buffer, status: Stats): Generator<Buffer> {
  const entry = {
    name,
    mode: status.mode & 0o7777,
    modified: { seconds: Math.floor(status.mtimeMs / 1000), nanoseconds: 0 },
  };
  if (status.isDirectory()) {
    yield writeHeader(tarEntry({ ...entry, type: 'directory' }));
  } else if (status.isSymbolicLink()) {
    yield writeHeader(tarEntry({ ...entry, type: 'symbolic-link', linkName: readlinkSync(path, 'buffer') }));
  } else if (status.isFile()) {
    yield writeHeader(tarEntry({ ...entry, type: 'file', size: status.size }));
    yield* dataOf(path, status.size);
    yield padding(status.size);
  }
}

export function* dataOf(path: Buffer, size: number): Generator<Buffer> {
  const file = openSync(path, 'r');
  try {
    for (let left = size; left > 0;) {
      const chunk = Buffer.allocUnsafe(Math.min(left, CHUNK_BYTES));
      const length = readSync(file, chunk);
      if (length === 0) {
        throw Object.assign(new Error('it has changed meanwhile'), { path });
      }
      left -= length;
      yield chunk.subarray(0, length);
    }
  } finally {
    closeSync(file);
  }
}

/** One file of an archive. */
export function packedFile(name: string, data: Buffer): Buffer {
  return Buffer.concat([
    writeHeader(tarEntry({ type: 'file', name, size: data.length })),
    data,
    padding(data.length),
  ]);
}

/** Whether bytes begin as a tar archive does, compressed or not. */
export function looksLikeArchive(head: Buffer): boolean {
  return isTar(head) || /^(?:1f8b|425a68|fd377a|28b52f)/.test(head.toString('hex', 0, 3));
}

export function isTar(head: Buffer): boolean {
  // The oldest format has no mark.
  return head.toString('latin1', 257, 262) === 'ustar' || (head.length >= BLOCK && hasChecksum(head));
}
