// Reads and removes the cgroups of containers. The OCI runtime creates them and sets their limits.
import { open, readdir, readFile, rmdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { HostFacts } from './host_facts.ts';

const UNIFIED_ROOT = '/sys/fs/cgroup';

export type CgroupHost = Pick<HostFacts, 'cgroupMode' | 'controllerPaths'>;

/** The container's directory where this controller has its files. Undefined if the host lacks the controller. */
export function cgroupDirectory(
  { cgroupMode, controllerPaths }: CgroupHost,
  controller: string,
  cgroupsPath: string,
): string | undefined {
  const root = cgroupMode === 'v2' ? UNIFIED_ROOT : controllerPaths.get(controller);
  return root === undefined ? undefined : join(root, cgroupsPath);
}

/** The ids of all processes in the cgroup and in those below it. Empty if it is gone. */
export async function processesIn(host: CgroupHost, cgroupsPath: string): Promise<readonly number[]> {
  for (const root of hierarchies(host)) {
    const directory = join(root, cgroupsPath);
    if (await exists(directory)) {
      return await processesBelow(directory);
    }
  }
  return [];
}

async function processesBelow(directory: string): Promise<readonly number[]> {
  try {
    const text = await readFile(join(directory, 'cgroup.procs'), 'utf8');
    const entries = await readdir(directory, { withFileTypes: true });
    const below: number[] = [];
    for (const entry of entries.filter((one) => one.isDirectory())) {
      below.push(...(await processesBelow(join(directory, entry.name))));
    }
    return [...text.split('\n').filter(Boolean).map(Number), ...below];
  } catch (error) {
    // The cgroup is gone, or holds threads (EOPNOTSUPP), whose processes the cgroup above lists.
    if (hasErrno(error, 'ENOENT', 'ENODEV', 'EOPNOTSUPP')) {
      return [];
    }
    throw error;
  }
}

/** Whether the kernel killed the container for want of memory. Asks the cgroup, and the file that conmon writes then. */
export async function wasOomKilled(
  host: CgroupHost,
  cgroupsPath: string | undefined,
  runDirectory: string,
): Promise<boolean> {
  const [kills, isNoted] = await Promise.all([
    cgroupsPath === undefined ? 0 : oomKills(host, cgroupsPath),
    exists(join(runDirectory, 'persist', 'oom')),
  ]);
  return kills > 0 || isNoted;
}

/** How many processes of the cgroup the kernel killed for want of memory. 0 if the cgroup is gone. */
async function oomKills(host: CgroupHost, cgroupsPath: string): Promise<number> {
  const directory = cgroupDirectory(host, 'memory', cgroupsPath) ?? join(UNIFIED_ROOT, cgroupsPath);
  const file = join(directory, host.cgroupMode === 'v2' ? 'memory.events' : 'memory.oom_control');
  try {
    const text = await readFile(file, 'utf8');
    return Number(/^oom_kill (\d+)$/m.exec(text)?.[1] ?? 0);
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENODEV')) {
      return 0;
    }
    throw error;
  }
}

/**
 * Removes the cgroup of an ended container from every hierarchy.
 * @returns false if it stays somewhere, because it still has a process or a cgroup below it
 */
export async function removeCgroup(host: CgroupHost, cgroupsPath: string): Promise<boolean> {
  const remove = async (root: string): Promise<boolean> => {
    try {
      await rmdir(join(root, cgroupsPath));
      return true;
    } catch (error) {
      if (!hasErrno(error, 'ENOENT', 'EBUSY', 'ENOTEMPTY')) {
        throw error;
      }
      return hasErrno(error, 'ENOENT');
    }
  };
  return (await Promise.all(Array.from(hierarchies(host), remove))).every(Boolean);
}

/**
 * Before the kernel moves a process into a cgroup, it waits 10 to 20 ms for a grace period of RCU, unless it has just moved
 * one. This moves skeind to where it is already. So that wait passes while conmon and the OCI runtime load. Never rejects.
 */
export async function beginCgroupWait(host: CgroupHost): Promise<void> {
  try {
    const line = host.cgroupMode === 'v2' ? /^0::(.*)$/m : /^\d+:pids:(.*)$/m;
    const [, own] = line.exec(await readFile('/proc/self/cgroup', 'utf8')) ?? [];
    const directory = own === undefined ? undefined : cgroupDirectory(host, 'pids', own);
    if (directory !== undefined) {
      const file = await open(join(directory, 'cgroup.procs'), 'r+');
      // `close` waits for the write.
      void Promise.allSettled([file.write('0'), file.close()]);
    }
  } catch {
    // The OCI runtime waits then.
  }
}

function hierarchies(host: CgroupHost): ReadonlySet<string> {
  return host.cgroupMode === 'v2'
    ? new Set([UNIFIED_ROOT])
    : new Set([
        ...host.controllerPaths.values(),
        ...(host.cgroupMode === 'hybrid' ? [join(UNIFIED_ROOT, 'unified')] : []),
      ]);
}

async function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    () => false,
  );
}
