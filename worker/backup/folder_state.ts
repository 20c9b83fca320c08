// Asks `find` which files of some folders change. It knows neither restic nor containers.
import { createHash } from 'node:crypto';
import type { Clock } from '../../shared/clock.ts';
import { killWhenAborted } from '../kernel/process/child_result.ts';
import type { MountView } from '../kernel/mounts/mount_namespace.ts';
import { spawnProcess } from '../kernel/process/spawn.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import { runTool } from '../volume/tool.ts';
import { STALL_MS, unlessStalled } from './stall.ts';

export const TOOL_MS = 3_600_000;
const ENTRY = String.raw`%i %s %T@ %C@ %p\0`;

/** The folders of a backup, none inside another, and the mounts with which programs read them. */
export interface Folders {
  readonly paths: readonly string[];
  readonly view: MountView | undefined;
}

/**
 * A digest of all that restic compares with a parent: each name, inode, size and time. Equal digests mean unchanged files.
 * @param since epoch ms. A file that has changed since then may change again, and keep its times
 * @returns undefined if there is such a file, or if a file cannot be seen
 */
export function restingState(
  clock: Clock,
  { paths, view }: Folders,
  since: number,
  signal: AbortSignal,
): Promise<string | undefined> {
  // At the first changed file, the output ends without its zero byte.
  const inUse = ['-newerct', `@${since / 1_000}`, '-printf', 'in use', '-quit'];
  return withTimeLimit({ clock, limitMs: TOOL_MS, signal }, async (own) => {
    const child = spawnProcess({
      file: 'find',
      args: [...paths, '-printf', ENTRY, ...inUse],
      env: { PATH: process.env['PATH'] ?? '/usr/bin:/bin' },
      view,
      readFrom: [1],
    });
    killWhenAborted(child, own);
    const digest = createHash('sha256');
    let end = '';
    for await (const chunk of child.pipes.get(1) ?? []) {
      digest.update(chunk);
      end = chunk.toString('latin1', chunk.length - 1);
    }
    const { code } = await untilAborted(child.exited, own);
    return code === 0 && end === '\0' ? digest.digest('hex') : undefined;
  });
}

/**
 * restic skips a file whose size and times are as in the parent. But a second write within one tick of the kernel's clock, or
 * to a mapped page that is still dirty, changes neither. So the files in use get a new access time, and with it a new ctime.
 */
export async function markChanged(
  clock: Clock,
  { paths, view }: Folders,
  since: number,
  signal: AbortSignal,
): Promise<void> {
  const inUse = ['-ignore_readdir_race', '-type', 'f', '-newerct', `@${since / 1_000}`];
  const command = ['find', ...paths, ...inUse, '-exec', 'touch', '-ach', '{}', '+'] as const;
  await unlessStalled({ clock, limitMs: STALL_MS, signal }, (own, onStart) =>
    runTool(clock, command, { timeoutMs: TOOL_MS, signal: own, onStart, view }),
  );
}
