// Mends what restic 0.14 changes in restored files: it fills holes, and spoils the targets of links that are not UTF-8.
// It works in a scratch folder that no container sees.
import type { BigIntStats } from 'node:fs';
import { lchown, lstat, open, readdir, readlink, symlink, unlink } from 'node:fs/promises';
import { punchHole, setFileTime } from '../../shared/system_calls/files.ts';
import { attributesOf, pathOfOpen, setAttribute } from '../../shared/system_calls/open_file.ts';

const BLOCK_BYTES = 4_096;
const READ_BYTES = 1024 * 1024;
/** A smaller file is not worth reading again. */
const MIN_SPARSE_BYTES = 64 * 1024;
const ZEROS = Buffer.alloc(BLOCK_BYTES);
const NS_PER_S = 1_000_000_000n;
/** Paths are kept in `latin1`, which has one character for each byte. This is U+FFFD in UTF-8. */
const SPOILT = '\xef\xbf\xbd';
const MAX_NAMED = 5;

/**
 * @param digsHoles false if restic has kept them
 * @returns sentences about what still differs
 */
export async function mendTree(
  root: string,
  digsHoles: boolean,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const top = Buffer.from(root).toString('latin1');
  const buffer = Buffer.alloc(READ_BYTES);
  const folders = [top];
  const broken: string[] = [];
  for (let folder = folders.pop(); folder !== undefined; folder = folders.pop()) {
    for (const name of await namesIn(folder)) {
      signal.throwIfAborted();
      const path = `${folder}/${name}`;
      const stats = await lstat(bytesOf(path), { bigint: true });
      if (stats.isDirectory()) {
        folders.push(path);
      } else if (stats.isSymbolicLink() && !(await mendLink(top, folder, path, stats))) {
        broken.push(bytesOf(path.slice(top.length + 1)).toString());
      } else if (digsHoles && stats.isFile() && stats.size >= MIN_SPARSE_BYTES) {
        await digHoles(bytesOf(path), stats, buffer, signal);
      }
    }
  }
  const named = broken.sort().slice(0, MAX_NAMED).join(', ');
  const more = broken.length > MAX_NAMED ? ` and ${broken.length - MAX_NAMED} more` : '';
  return broken.length === 0
    ? []
    : [
        `restic has not saved link targets that are not UTF-8. These links may lead elsewhere now: ${named}${more}`,
      ];
}

/** Each block of zeros becomes a hole, as with `restic restore --sparse`. */
async function digHoles(
  path: Buffer,
  stats: BigIntStats,
  buffer: Buffer,
  signal: AbortSignal,
): Promise<void> {
  const attributes = attributesOf(path);
  const file = await open(path, 'r+');
  try {
    let hasDug = false;
    for (let at = 0; at < stats.size; at += READ_BYTES) {
      signal.throwIfAborted();
      const { bytesRead } = await file.read(buffer, 0, READ_BYTES, at);
      for (const { start, end } of zeroRuns(buffer.subarray(0, bytesRead))) {
        hasDug = punchHole(file.fd, at + start, end - start) || hasDug;
      }
    }
    if (hasDug) {
      // The kernel takes a hole for a write, and drops the capabilities of a program.
      for (const [name, value] of attributes) {
        setAttribute(pathOfOpen(file.fd), name, value);
      }
      keepTime(path, stats);
    }
  } finally {
    await file.close();
  }
}

function* zeroRuns(bytes: Buffer): Generator<{ readonly start: number; readonly end: number }> {
  let start = 0;
  for (let end = 0; end <= bytes.length; end += BLOCK_BYTES) {
    if (!ZEROS.equals(bytes.subarray(end, end + BLOCK_BYTES))) {
      if (end > start) {
        yield { start, end };
      }
      start = end + BLOCK_BYTES;
    }
  }
}

/** restic keeps the names of files whole. So a spoilt target is found again if exactly one file fits. @returns false if not */
async function mendLink(top: string, folder: string, path: string, stats: BigIntStats): Promise<boolean> {
  const saved = await readlink(bytesOf(path), 'latin1');
  if (!saved.includes(SPOILT)) {
    return true;
  }
  const target = await originalOf(top, folder, saved);
  if (target !== undefined && target !== saved) {
    const around = await lstat(bytesOf(folder), { bigint: true });
    await unlink(bytesOf(path));
    await symlink(bytesOf(target), bytesOf(path));
    await lchown(bytesOf(path), Number(stats.uid), Number(stats.gid));
    keepTime(bytesOf(path), stats);
    keepTime(bytesOf(folder), around);
  }
  return target !== undefined;
}

/** It stays inside the tree, and follows no other link. */
async function originalOf(top: string, folder: string, saved: string): Promise<string | undefined> {
  const parts: string[] = [];
  let here = folder;
  for (const part of saved.split('/')) {
    const isInside = (await lstat(bytesOf(here)).catch(() => undefined))?.isDirectory() === true;
    if (!isInside || saved.startsWith('/') || (part === '..' && here === top)) {
      return undefined;
    }
    const fitting = part.includes(SPOILT)
      ? (await namesIn(here)).filter((name) => spoilt(name) === spoilt(part))
      : [part];
    const [name, other] = fitting;
    if (name === undefined || other !== undefined) {
      return undefined;
    }
    parts.push(name);
    if (name === '..') {
      here = here.slice(0, here.lastIndexOf('/'));
    } else if (name !== '' && name !== '.') {
      here = `${here}/${name}`;
    }
  }
  return parts.join('/');
}

/** Go and Node.js differ in how many marks they make of a broken sequence, so a run of them counts as one. */
function spoilt(name: string): string {
  return bytesOf(name)
    .toString()
    .replace(/\ufffd+/g, '\ufffd');
}

function keepTime(path: Buffer, { mtimeNs }: BigIntStats): void {
  const rest = ((mtimeNs % NS_PER_S) + NS_PER_S) % NS_PER_S;
  setFileTime(path, Number((mtimeNs - rest) / NS_PER_S), Number(rest));
}

function namesIn(folder: string): Promise<readonly string[]> {
  return readdir(bytesOf(folder), 'latin1');
}

function bytesOf(path: string): Buffer {
  return Buffer.from(path, 'latin1');
}
