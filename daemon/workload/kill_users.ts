// Kills the containers that see a folder, process by process. A container's first process may wait in the kernel, and its
// death would then not end the others.
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { SkeinError } from '../../shared/errors.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import type { ContainerRuntime } from '../../worker/runtime/runtime.ts';

/** Each round finds the children that were born during the one before. */
const MAX_ROUNDS = 100;

type Listed = ReturnType<ContainerRuntime['list']>[number];

/** Resolves when each process has got SIGKILL, so that none runs another instruction of its own. */
export function killUsers(runtime: ContainerRuntime, paths: readonly string[]): Promise<void> {
  const sees = (source: string) => paths.some((path) => isWithin(source, path));
  return killAll(runtime, ({ mounts }) => mounts.some(({ source }) => sees(source)));
}

/** A monitoring agent that binds `/` lives on, unless it has a file of the device open. */
export async function killHolders(
  runtime: ContainerRuntime,
  paths: readonly string[],
  device: string,
): Promise<void> {
  const number = (await stat(device).catch(() => undefined))?.rdev;
  if (number === undefined) {
    return;
  }
  const holders = new Set<string>();
  const isAbove = (source: string) => paths.some((path) => isWithin(path, source));
  const binders = runtime.list().filter(({ mounts }) => mounts.some(({ source }) => isAbove(source)));
  for (const { id } of binders) {
    for (const pid of await runtime.living.pids(id)) {
      if (await holds(pid, number)) {
        holders.add(id);
      }
    }
  }
  await killAll(runtime, ({ id }) => holders.has(id));
}

async function holds(pid: number, device: number): Promise<boolean> {
  const descriptors = await readdir(`/proc/${pid}/fd`).catch(() => []);
  for (const link of ['cwd', 'exe', ...descriptors.map((name) => `fd/${name}`)]) {
    const file = await stat(`/proc/${pid}/${link}`).catch(() => undefined);
    if (file?.dev === device) {
      return true;
    }
  }
  return false;
}

function isWithin(path: string, folder: string): boolean {
  return join(path, '/').startsWith(join(folder, '/'));
}

async function killAll(runtime: ContainerRuntime, isUser: (container: Listed) => boolean): Promise<void> {
  const killed = new Set<number>();
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const users = runtime.list().filter(isUser);
    const pids = (await Promise.all(users.map(({ id }) => runtime.living.pids(id)))).flat();
    const fresh = pids.filter((pid) => !killed.has(pid));
    if (fresh.length === 0) {
      // A paused container would keep the disk open.
      await Promise.allSettled(users.map(({ id }) => runtime.living.resume(id)));
      return;
    }
    for (const pid of fresh) {
      killed.add(pid);
      kill(pid);
    }
  }
  throw new SkeinError(
    'unavailable',
    'volume-in-use',
    'a container starts processes faster than they are killed',
  );
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch (error) {
    if (!hasErrno(error, 'ESRCH')) {
      throw error;
    }
  }
}
