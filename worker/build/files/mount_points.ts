// The runtime makes an empty file or directory for each mount of a step. They are removed before the layer is packed.
import { chmodSync, constants, rmdirSync, unlinkSync } from 'node:fs';
import { posix } from 'node:path';
import { inDirectory } from '../../../shared/file_tree/open_directory.ts';
import { statusOf } from '../../../shared/file_tree/tree_packer.ts';
import { isMountPoint } from '../../container_files/upper_walk.ts';
import type { LayerJob } from './job.ts';
import { isThere, namesAt, withFile, withRoot } from './roots.ts';
import { bytePath } from './source_paths.ts';

/** Unlike other containers, a step has no init program and no folder of secrets. */
export function isMountedInStep(path: string): boolean {
  return isMountPoint(path) && !/^\/(?:run|sbin)\//.test(path);
}

export async function removeMountPoints({ upper, lowerDirs, mountPoints = [] }: LayerJob): Promise<void> {
  for (const point of mountPoints) {
    for (
      let path = bytePath(point);
      path !== '/' && !(await isInImage(lowerDirs, path));
      path = posix.dirname(path)
    ) {
      await withRoot(upper, (root) => removeIfEmpty(root, path));
    }
  }
}

async function isInImage(lowerDirs: readonly string[], path: string): Promise<boolean> {
  const found = lowerDirs.map((lower) =>
    withRoot(lower, (root) => isThere(root, path, constants.O_NOFOLLOW)),
  );
  return (await Promise.all(found)).includes(true);
}

function removeIfEmpty(root: number, path: string): void {
  const name = posix.basename(path);
  withFile(root, posix.dirname(path), constants.O_DIRECTORY, (parent) => {
    const status = statusOf(parent, name);
    if (status?.isFile() === true && status.size === 0n) {
      unlinkSync(inDirectory(parent, name));
    } else if (status?.isDirectory() === true && namesAt(root, path).length === 0) {
      rmdirSync(inDirectory(parent, name));
    } else if (status?.isDirectory() === true && (status.mode & 0o7777n) === 0o1755n) {
      // The step has put files there. crun makes such directories sticky.
      chmodSync(inDirectory(parent, name), 0o755);
    }
  });
}
