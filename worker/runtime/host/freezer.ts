// Stops and resumes all processes of a container through its cgroup. The kernel keeps this state, so a restarted skeind reads
// it there.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { poll } from '../../../shared/async/poll.ts';
import type { Clock } from '../../../shared/clock.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { limitUnsupported, runtimeFailed } from '../errors.ts';
import { type CgroupHost, cgroupDirectory } from './cgroups.ts';

/** The kernel freezes within milliseconds, unless a process waits for a device. */
const FREEZE_LIMIT_MS = 10_000;
const ASK_AGAIN_MS = 10;

interface Freezer {
  readonly control: string;
  readonly freeze: string;
  readonly thaw: string;
  readonly state: string;
  readonly isFrozen: RegExp;
}

/** @throws SkeinError `limit-unsupported`, or `runtime-failed` when a process does not stop. Then none is stopped. */
export async function freeze(
  { clock, host }: { readonly clock: Clock; readonly host: CgroupHost },
  cgroupsPath: string,
): Promise<void> {
  const freezer = freezerOf(host, cgroupsPath);
  if (freezer === undefined) {
    throw limitUnsupported('pausing a container', 'freezer');
  }
  const frozen = await poll({ clock, everyMs: ASK_AGAIN_MS, limitMs: FREEZE_LIMIT_MS }, async () => {
    // A process that is created meanwhile can escape the first attempt (cgroups v1).
    await write(freezer.control, freezer.freeze);
    return (await read(freezer)) || undefined;
  });
  if (frozen === undefined) {
    await write(freezer.control, freezer.thaw);
    throw runtimeFailed('cannot pause the container', 'a process of it waits for a device');
  }
}

/** Does nothing for a container that is not frozen, or gone. */
export async function thaw(host: CgroupHost, cgroupsPath: string): Promise<void> {
  const freezer = freezerOf(host, cgroupsPath);
  if (freezer !== undefined) {
    await write(freezer.control, freezer.thaw).catch((error: unknown) => {
      if (!isGone(error)) {
        throw error;
      }
    });
  }
}

export async function isFrozen(host: CgroupHost, cgroupsPath: string): Promise<boolean> {
  const freezer = freezerOf(host, cgroupsPath);
  return freezer !== undefined && (await read(freezer));
}

export function freezerOf(host: CgroupHost, cgroupsPath: string): Freezer | undefined {
  const directory = cgroupDirectory(host, 'freezer', cgroupsPath);
  if (directory === undefined) {
    return undefined;
  }
  if (host.cgroupMode === 'v2') {
    const control = join(directory, 'cgroup.freeze');
    const state = join(directory, 'cgroup.events');
    return { control, freeze: '1', thaw: '0', state, isFrozen: /^frozen 1$/m };
  }
  const control = join(directory, 'freezer.state');
  return { control, freeze: 'FROZEN', thaw: 'THAWED', state: control, isFrozen: /^FROZEN$/m };
}

async function read({ state, isFrozen: pattern }: Freezer): Promise<boolean> {
  try {
    return pattern.test(await readFile(state, 'utf8'));
  } catch (error) {
    if (isGone(error)) {
      return false;
    }
    throw error;
  }
}

/** Without O_CREAT, which a cgroup that is gone answers with a misleading error. */
async function write(path: string, text: string): Promise<void> {
  await writeFile(path, text, { flag: 'r+' });
}

function isGone(error: unknown): boolean {
  return hasErrno(error, 'ENOENT', 'ENODEV');
}
