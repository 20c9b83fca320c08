// A file of a container as Docker's clients read it, in the header `X-Docker-Container-Path-Stat`.
import { constants } from 'node:fs';
import type { FileStat } from '../../../../worker/container_files/file_request.ts';
import { readable } from '../../../../shared/file_tree/names.ts';

/** The bits of Go's os.FileMode, by the type in stat(2). */
const TYPE_BITS: ReadonlyMap<number, number> = new Map([
  [constants.S_IFREG, 0],
  [constants.S_IFDIR, 2 ** 31],
  [constants.S_IFLNK, 2 ** 27],
  [constants.S_IFBLK, 2 ** 26],
  [constants.S_IFCHR, 2 ** 26 + 2 ** 21],
  [constants.S_IFIFO, 2 ** 25],
  [constants.S_IFSOCK, 2 ** 24],
]);
/** Set-uid, set-gid and sticky bit. */
const SPECIAL_BITS = [
  [0o4000, 2 ** 23],
  [0o2000, 2 ** 22],
  [0o1000, 2 ** 20],
] as const;

export function writePathStat({ name, sizeBytes, mode, modified, linkTarget }: FileStat): string {
  const special = SPECIAL_BITS.filter(([bit]) => (mode & bit) !== 0).map(([, bit]) => bit);
  const bits = [mode & 0o777, TYPE_BITS.get(mode & constants.S_IFMT) ?? 0, ...special];
  const json = {
    name: readable(name),
    size: sizeBytes,
    mode: bits.reduce((sum, bit) => sum + bit, 0),
    mtime: goTime(modified),
    linkTarget: readable(linkTarget),
  };
  return Buffer.from(JSON.stringify(json)).toString('base64');
}

function goTime({ seconds, nanoseconds }: FileStat['modified']): string {
  const whole = new Date(seconds * 1000).toISOString().slice(0, -'.000Z'.length);
  return `${whole}.${String(nanoseconds).padStart(9, '0')}Z`;
}
