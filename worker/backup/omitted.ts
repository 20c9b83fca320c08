// Turns the paths that labels leave out into paths of this host.
import { lstat } from 'node:fs/promises';
import { join } from 'node:path';
import type { JobData } from '../../shared/protocol/backup.ts';
import type { Omitted } from './restic.ts';
import { isWithin } from './writers.ts';

/** @param paths of the volumes and folders of one snapshot, by name */
export async function omittedPaths(
  data: readonly JobData[],
  paths: ReadonlyMap<string, string>,
): Promise<Pick<Omitted, 'folders' | 'files'>> {
  const folders: string[] = [];
  const files: string[] = [];
  for (const { name, without } of data) {
    const top = paths.get(name) ?? '';
    for (const path of without.map((below) => join(top, below))) {
      // Another service may bind that subfolder, or a folder around it, and want it saved.
      const isWanted = data.some((other) => {
        const its = paths.get(other.name) ?? '';
        const leavesOut = other.without.some((below) => isWithin(path, join(its, below)));
        return isWithin(its, path) || (isWithin(path, its) && !leavesOut);
      });
      if (!isWanted && isWithin(path, top)) {
        const found = await lstat(path).catch(() => undefined);
        (found === undefined || found.isDirectory() ? folders : files).push(path);
      }
    }
  }
  return { folders, files };
}
