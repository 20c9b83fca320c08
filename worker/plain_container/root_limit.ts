// Limits what a container can write to its root (`--storage-opt size=10G`), by a project quota of the file system.
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import { limitDirectory } from '../kernel/files/quota.ts';

/**
 * @param writable the container's directory. The overlay's two folders in it share one limit.
 * @param project a number that no other directory of the file system has
 * @throws SkeinError `bad-container-config` if the file system has no such quotas
 */
export async function limitRoot(writable: string, project: number, bytes: number): Promise<void> {
  try {
    for (const name of ['upper', 'work']) {
      const directory = join(writable, name);
      await mkdir(directory, { recursive: true, mode: 0o755 });
      await limitDirectory(directory, project, bytes);
    }
  } catch (error) {
    throw new SkeinError(
      'invalid',
      'bad-container-config',
      `--storage-opt size needs project quotas: mount the file system of ${dirname(writable)} with prjquota (${errorMessage(error).replaceAll(writable, '…')})`,
    );
  }
}
