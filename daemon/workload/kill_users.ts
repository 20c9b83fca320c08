// Kills the containers that see a folder, process by process. A container's first process may wait in the kernel, and its
// death would then not end the others.
import { SkeinError } from '../../shared/errors.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import type { ContainerRuntime } from '../../worker/runtime/runtime.ts';

/** Each round finds the children that were born during the one before. */
const MAX_ROUNDS = 100;

/** Resolves when each process has got SIGKILL, so that none runs another instruction of its own. */
export async function killUsers(runtime: ContainerRuntime, paths: readonly string[]): Promise<void> {
  const sees = (source: string) => paths.some((path) => `${source}/`.startsWith(`${path}/`));
  const killed = new Set<number>();
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const users = runtime.list().filter(({ mounts }) => mounts.some(({ source }) => sees(source)));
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
