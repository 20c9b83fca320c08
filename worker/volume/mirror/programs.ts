// Runs the programs that a mirror needs, and tells whether this node has them.
import { existsSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { EnginePlugin } from '../../../shared/model/node.ts';
import { MIRROR_PLUGIN } from '../../../shared/model/volumes/mirror.ts';
import { runTool } from '../tool.ts';

/** Debian keeps the drbdsetup for version 8.4 in a folder of its own. */
export const FOLDERS = ['/usr/sbin', '/sbin', '/usr/bin', '/bin', '/usr/lib/drbd', '/lib/drbd'];
export const DRBDSETUP = 'drbdsetup-84';
const NEEDED = [DRBDSETUP, 'drbdmeta', 'chattr', 'mkfs.ext4', 'resize2fs'];
/** Before that version, a loop device with direct I/O ignores `chattr +S`, and a power cut would lose writes. */
const LEAST_LINUX = 6;
const NEVER = new AbortController().signal;

export type Run = (
  command: readonly [string, ...(string | number)[]],
  signal?: AbortSignal,
) => Promise<string>;

/** What this node lists among its plugins. */
export function mirrorPlugins(): readonly EnginePlugin[] {
  const { type, kernel, programs } = MIRROR_PLUGIN;
  const places = ['/sys/module/drbd', `/lib/modules/${release()}/kernel/drivers/block/drbd`];
  const hasKernel = Number.parseInt(release(), 10) >= LEAST_LINUX && places.some(existsSync);
  return [
    ...(hasKernel ? [{ type, name: kernel }] : []),
    ...(NEEDED.every(pathOf) ? [{ type, name: programs }] : []),
  ];
}

export function runner(clock: Clock, timeoutMs: number): Run {
  return ([name, ...args], signal = NEVER) =>
    runTool(clock, [pathOf(name) ?? name, ...args.map(String)], { timeoutMs, signal }).then(
      (output) => output.trim(),
      (error: unknown) => {
        signal.throwIfAborted();
        throw new SkeinError('unavailable', 'mirror-step-failed', `${name}: ${errorMessage(error)}`);
      },
    );
}

function pathOf(name: string): string | undefined {
  return FOLDERS.map((folder) => join(folder, name)).find(existsSync);
}
