// Makes sure that a pause ends. A small shell waits on a pipe from skeind, and thaws the container when that pipe closes or
// its time is over. So it needs no living skeind. If the shell is killed too, a mark tells the next skeind.
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { spawnProcess } from '../kernel/process/spawn.ts';

const MARK = 'held';
const GUARD = 'trap "" HUP INT TERM; timeout -s KILL "$1" cat; echo "$2" >"$3"';

/**
 * @param directory the container's directory for run-time files
 * @returns a function that has the shell thaw the container now
 */
export async function guardPause(
  directory: string,
  { control, thaw }: { readonly control: string; readonly thaw: string },
  limitMs: number,
): Promise<() => Promise<void>> {
  await writeFile(join(directory, MARK), '');
  const guard = spawnProcess({
    file: 'setsid',
    args: ['sh', '-c', GUARD, 'skein-pause', String(limitMs / 1_000), thaw, control],
    env: { PATH: '/usr/bin:/bin' },
    writeTo: [0],
  });
  const pipe = guard.pipes.get(0)?.on('error', () => undefined);
  return async () => {
    pipe?.destroy();
    await guard.exited;
    await removeMark(directory);
  };
}

/** @returns whether there was one */
export function removeMark(directory: string): Promise<boolean> {
  return rm(join(directory, MARK)).then(
    () => true,
    () => false,
  );
}
