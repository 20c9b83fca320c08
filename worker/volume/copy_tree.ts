// Copies a directory by cp(1), which keeps owners, modes, times, links, devices and extended attributes.
import { statfs } from 'node:fs/promises';
import type { Clock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import { volumeNotFilled } from './errors.ts';
import { runTool } from './tool.ts';

/** A slow disk copies a hundred gigabytes in this time. */
const TIMEOUT_MS = 30 * 60_000;
/** linux/magic.h */
const FUSE_MAGIC = 0x65735546;
/** cp sets a mode as an access list, and some file systems in user space, such as rclone's, fail on that. */
const WITHOUT_MODES = [
  '--recursive',
  '--no-dereference',
  '--preserve=ownership,timestamps,links',
  '--remove-destination',
];

/**
 * @param target missing or empty. After a failure it may have a part of the files.
 * @throws SkeinError `volume-not-filled`, or the signal's reason
 */
export async function copyTree(
  clock: Clock,
  source: string,
  target: string,
  signal: AbortSignal,
): Promise<void> {
  const copy = (flags: readonly string[]) =>
    runTool(clock, ['cp', ...flags, '--no-target-directory', '--', source, target], {
      timeoutMs: TIMEOUT_MS,
      signal,
    });
  try {
    await copy(['--archive']).catch(async (error: unknown) => {
      const fileSystem = await statfs(target).catch(() => undefined);
      return fileSystem?.type === FUSE_MAGIC ? copy(WITHOUT_MODES) : Promise.reject(error);
    });
  } catch (error) {
    throw error instanceof SkeinError && error.code === 'tool-failed'
      ? volumeNotFilled(error.message)
      : error;
  }
}
