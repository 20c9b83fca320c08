// Reads the mount table of this process.
import { readFile, realpath } from 'node:fs/promises';
import { basename, dirname, join, sep } from 'node:path';
import { hasErrno } from '../../../shared/system_calls/errors.ts';

/** /proc/self shows the main thread, which is in another namespace for moments (mount_template.ts). */
export const MOUNT_TABLE = '/proc/thread-self/mountinfo';

export interface MountEntry {
  readonly point: string;
  readonly type: string;
  /** Equal for all mounts of one file system. */
  readonly device: string;
  /** False for a bind of one of its folders. */
  readonly isWhole: boolean;
  readonly isReadOnly: boolean;
}

/** Returns the paths that are mount points. Does not touch the mounted file systems, which may hang. */
export async function mountedOf(paths: readonly string[]): Promise<ReadonlySet<string>> {
  const points = paths.length === 0 ? new Set() : new Set(await mountPoints());
  const mounted = new Set<string>();
  for (const path of paths) {
    if (points.has(join(await trueDirectory(dirname(path)), basename(path)))) {
      mounted.add(path);
    }
  }
  return mounted;
}

/** The mount points below a directory. */
export async function mountsBelow(directory: string): Promise<readonly string[]> {
  const prefix = join(await trueDirectory(directory), sep);
  return (await mountPoints()).filter((point) => point.startsWith(prefix));
}

/** The mount points on the way to any of the paths, from `/` down. Does not resolve symbolic links. */
export async function mountsAbove(paths: readonly string[]): Promise<readonly string[]> {
  const leadsToOne = (point: string) => paths.some((path) => `${path}/`.startsWith(join(point, sep)));
  return [...new Set(await mountPoints())].filter(leadsToOne).sort();
}

/** The type of the file system that has the path, such as `ext4`. Does not resolve symbolic links. */
export async function fileSystemOf(path: string): Promise<string> {
  return mountOf(await mounts(), path)?.type ?? '';
}

/** Does not resolve symbolic links. */
export function mountOf(table: readonly MountEntry[], path: string): MountEntry | undefined {
  const above = table.filter(({ point }) => `${path}/`.startsWith(join(point, sep)));
  // The deepest mount counts. Of two on one point, the later covers the earlier.
  return above.sort((a, b) => a.point.length - b.point.length).at(-1);
}

async function mountPoints(): Promise<readonly string[]> {
  return (await mounts()).map(({ point }) => point);
}

export async function mounts(): Promise<readonly MountEntry[]> {
  const lines = (await readFile(MOUNT_TABLE, 'utf8')).trimEnd().split('\n');
  return lines.map((line) => {
    const [, , device = '', root, point = '', options = ''] = line.split(' ', 6);
    return {
      point: withoutEscapes(point),
      type: line.split(' - ')[1]?.split(' ', 1)[0] ?? '',
      device,
      isWhole: root === '/',
      isReadOnly: options.split(',', 1)[0] === 'ro',
    };
  });
}

/** The kernel writes blanks and backslashes as octal numbers: `\040`. */
function withoutEscapes(path: string): string {
  return path.replace(/\\([0-7]{3})/g, (_whole, octal: string) =>
    String.fromCharCode(Number.parseInt(octal, 8)),
  );
}

/** Resolves symbolic links, because the paths in the table have none. */
async function trueDirectory(directory: string): Promise<string> {
  try {
    return await realpath(directory);
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR')) {
      return directory;
    }
    throw error;
  }
}
