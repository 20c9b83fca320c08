// Walks through what a container wrote to its root, and compares it with the image. That is the upper directory of overlayfs, in
// which a character device 0/0 stands for a deleted file. Leaves out what the runtime itself puts there.
import { type BigIntStats, closeSync, lstatSync, readdirSync } from 'node:fs';
import { bytesOf, textOf } from '../../shared/file_tree/names.ts';
import { inDirectory, namesIn, openDirectory } from '../../shared/file_tree/open_directory.ts';
import { statusOf } from '../../shared/file_tree/tree_packer.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { attributesOf } from '../../shared/system_calls/open_file.ts';

const OPAQUE = 'trusted.overlay.opaque';
/** With these the upper file only refers to a lower one. */
const REFERENCES = ['trusted.overlay.redirect', 'trusted.overlay.metacopy'];

/** The runtime mounts these, and creates them if the image lacks them. */
const MOUNT_POINTS =
  /^\/(?:proc|sys|dev|dev\/(?:pts|shm|mqueue|console)|etc\/(?:resolv\.conf|hostname|hosts)|sbin\/docker-init|run\/secrets(?:\/.*)?)$/;
/** Creating a mount point changes the time of these. */
const PARENTS_OF_MOUNT_POINTS = /^\/(?:dev|etc|sbin|run)$/;

/**
 * `same`: a directory that is only there because something below it changed. `replaced`: a new directory that hides an old one,
 * or another file.
 */
export type UpperKind = 'added' | 'modified' | 'deleted' | 'replaced' | 'same';

export interface UpperFile {
  /** Descriptor of its directory. Valid until the walk leaves that. */
  readonly parent: number;
  readonly name: string;
  /** Inside the container, with a slash at the beginning. */
  readonly path: string;
  readonly status: BigIntStats;
  readonly kind: UpperKind;
  /** The image has a file of this name, although a new directory above may hide it. */
  readonly isInImage: boolean;
  /** The image's directories at this path, if a new directory hides them. */
  readonly hidden: readonly string[];
  /** The file is incomplete without the image. */
  readonly isReference: boolean;
  /** Its directory. Undefined for the root. */
  readonly above: UpperFile | undefined;
  /** For the caller: whether it has told of this file. */
  isTold: boolean;
}

/** What the image has at a path. */
interface Lower {
  readonly status: BigIntStats | undefined;
  /** The directories of all layers that are merged there, top first. */
  readonly directories: readonly string[];
}

/** Whether the runtime has put the file there. */
export type RuntimeTest = (path: string) => boolean;

export const isMountPoint: RuntimeTest = (path) => MOUNT_POINTS.test(path);

/** Directories come before their files. @param lowerDirs the image's layers, top first */
export function walkUpper(
  upper: number,
  lowerDirs: readonly string[],
  isOfRuntime = isMountPoint,
): Generator<UpperFile> {
  const layers = lowerDirs.map((path) => textOf(Buffer.from(path)));
  return walk(upper, layers, undefined, isOfRuntime);
}

function* walk(
  directory: number,
  lowers: readonly string[],
  above: UpperFile | undefined,
  isOfRuntime: RuntimeTest,
): Generator<UpperFile> {
  for (const name of namesIn(directory)) {
    const status = statusOf(directory, name);
    const path = `${above?.path ?? ''}/${name}`;
    const isOurs = isOfRuntime(path);
    if (status === undefined || (isOurs && !status.isDirectory()) || isRuntimeMark(path, status)) {
      continue;
    }
    const attributes = attributesOf(inDirectory(directory, name));
    const isOpaque = attributes.get(OPAQUE)?.toString() === 'y';
    const isHidden = (above?.hidden.length ?? 0) > 0;
    const lower = lookBelow(lowers, name);
    const file: UpperFile = {
      parent: directory,
      name,
      path,
      status,
      above,
      isTold: false,
      kind: isOurs ? 'same' : kindOf(path, status, isOpaque, isHidden ? undefined : lower.status),
      isInImage: lower.status !== undefined,
      hidden: status.isDirectory() && (isOpaque || isHidden) ? lower.directories : [],
      isReference: REFERENCES.some((one) => attributes.has(one)),
    };
    yield file;
    if (status.isDirectory()) {
      const opened = openDirectory(directory, name);
      try {
        yield* walk(opened, lower.directories, file, isOfRuntime);
      } finally {
        closeSync(opened);
      }
    }
  }
}

/** The names that the image has in this directory, and that the directory has lost because it was made anew. */
export function lostNames({ parent, name, hidden }: UpperFile): readonly string[] {
  if (hidden.length === 0) {
    return [];
  }
  const opened = openDirectory(parent, name);
  try {
    const names = new Set(hidden.flatMap((path) => readdirSync(bytesOf(path), 'latin1')));
    return [...names]
      .filter((one) => lookBelow(hidden, one).status !== undefined && statusOf(opened, one) === undefined)
      .sort();
  } finally {
    closeSync(opened);
  }
}

function kindOf(
  path: string,
  status: BigIntStats,
  isOpaque: boolean,
  lower: BigIntStats | undefined,
): UpperKind {
  if (isWhiteout(status)) {
    return 'deleted';
  }
  if (lower === undefined) {
    return 'added';
  }
  if (!status.isDirectory()) {
    return 'modified';
  }
  if (isOpaque || !lower.isDirectory()) {
    return 'replaced';
  }
  const isSame =
    status.mode === lower.mode &&
    status.uid === lower.uid &&
    status.gid === lower.gid &&
    (status.mtimeNs === lower.mtimeNs || PARENTS_OF_MOUNT_POINTS.test(path));
  return isSame ? 'same' : 'modified';
}

/** Looks a name up in the layers as overlayfs does. Layers never change, so their paths are safe. */
function lookBelow(lowers: readonly string[], name: string): Lower {
  let top: BigIntStats | undefined;
  const directories: string[] = [];
  for (const lower of lowers) {
    const path = `${lower}/${name}`;
    const status = statusOfLayer(path);
    if (status === undefined) {
      continue;
    }
    if (!status.isDirectory()) {
      // A file hides what lies below it, and is hidden by a directory above it.
      return { status: top ?? (isWhiteout(status) ? undefined : status), directories };
    }
    top ??= status;
    directories.push(path);
    if (attributesOf(bytesOf(path)).get(OPAQUE)?.toString() === 'y') {
      break;
    }
  }
  return { status: top, directories };
}

function statusOfLayer(path: string): BigIntStats | undefined {
  try {
    return lstatSync(bytesOf(path), { bigint: true, throwIfNoEntry: false });
  } catch (error) {
    if (hasErrno(error, 'ENOTDIR')) {
      return undefined;
    }
    throw error;
  }
}

/** The runtime's file is empty and executable. One that a build touches is not. */
function isRuntimeMark(path: string, { size, mode }: BigIntStats): boolean {
  return path === '/.dockerenv' && size === 0n && (mode & 0o100n) !== 0n;
}

function isWhiteout(status: BigIntStats): boolean {
  return status.isCharacterDevice() && status.rdev === 0n;
}
