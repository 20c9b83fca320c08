// Go's FileMode, in which clients describe files: the permissions are Unix's, and all else has bits of its own. Pure.
import { constants } from 'node:fs';
import type { EntryType } from '../../../shared/formats/tar/entry.ts';

const DEVICE = 1 << 26;
/** A character device comes first, because it has the bit of a block device too. */
const TYPES: readonly (readonly [type: EntryType, go: number, unix: number])[] = [
  ['directory', 1 << 31, constants.S_IFDIR],
  ['symbolic-link', 1 << 27, constants.S_IFLNK],
  ['fifo', 1 << 25, constants.S_IFIFO],
  ['character-device', DEVICE | (1 << 21), constants.S_IFCHR],
  ['block-device', DEVICE, constants.S_IFBLK],
];
/** Set-user-id, set-group-id and sticky. */
const SPECIAL: readonly (readonly [go: number, unix: number])[] = [
  [1 << 23, 0o4000],
  [1 << 22, 0o2000],
  [1 << 20, 0o1000],
];

export function readGoMode(mode: number): { readonly type: EntryType; readonly mode: number } {
  return {
    type: TYPES.find(([, go]) => (mode & go) === go)?.[0] ?? 'file',
    mode: SPECIAL.reduce((bits, [go, unix]) => (mode & go ? bits | unix : bits), mode & 0o777),
  };
}

/** @param mode as stat(2) gives it */
export function writeGoMode(mode: number): number {
  const type = TYPES.find(([, , unix]) => (mode & constants.S_IFMT) === unix)?.[1] ?? 0;
  return SPECIAL.reduce((bits, [go, unix]) => (mode & unix ? bits | go : bits), type | (mode & 0o777)) >>> 0;
}
