// Asks the kernel about paths that may hang, such as those of a dead file server. A child process asks, because a call that
// hangs would keep one of the few threads that all file calls of skeind share.
import type { Clock } from '../../shared/clock.ts';
import type { DiskSpace } from '../../shared/doctor/facts.ts';
import { childResult } from '../../worker/kernel/process/child_result.ts';
import { spawnProcess } from '../../worker/kernel/process/spawn.ts';

/** A disk that takes longer counts as hanging. */
const ANSWER_MS = 10_000;
const MEASURE_MS = 120_000;
/** Above one line for each path. */
const MAX_OUTPUT_BYTES = 1024 * 1024;

export const HANGS = Symbol('hangs');

/** Each gives undefined if it cannot tell, as for a path that does not exist. */
export interface DiskTools {
  realPath(path: string): Promise<string | undefined | typeof HANGS>;
  space(path: string): Promise<DiskSpace | undefined | typeof HANGS>;
  /** It stays on the file system of each path. */
  taken(paths: readonly string[], unit: 'bytes' | 'inodes'): Promise<number | undefined>;
}

export function diskTools(clock: Clock): DiskTools {
  /** Commands whose process has not ended. The kernel may not let a killed one go, and they must not pile up. */
  const living = new Set<string>();
  const run = async (file: string, args: readonly string[], limitMs: number) => {
    const key = JSON.stringify([file, args]);
    if (living.has(key)) {
      return HANGS;
    }
    const env = { PATH: process.env['PATH'] ?? '/usr/sbin:/usr/bin:/sbin:/bin' };
    const child = spawnProcess({ file, args, env, readFrom: [1] });
    living.add(key);
    void child.exited.then(() => living.delete(key));
    const streams = { stdoutMaxBytes: MAX_OUTPUT_BYTES, stderrMaxBytes: 0 };
    return childResult(child, { clock, limitMs }, streams).then(
      ({ stdout }) => stdout,
      (): typeof HANGS => HANGS,
    );
  };
  // A host that cannot start the tool has no hanging disk for that.
  const output = (...command: Parameters<typeof run>) => run(...command).catch(() => '');
  return {
    async realPath(path) {
      const text = await output('realpath', ['-ez', '--', path], ANSWER_MS);
      return text === HANGS ? HANGS : text.slice(0, -1) || undefined;
    },
    async space(path) {
      const text = await output('stat', ['-f', '-c', '%S %b %a %c %d', '--', path], ANSWER_MS);
      return text === HANGS ? HANGS : parseSpace(text);
    },
    async taken(paths, unit) {
      // du fails for a file that vanishes while it counts, and still prints the total.
      const flag = unit === 'bytes' ? '--block-size=1' : '--inodes';
      const text = await output('du', ['-scx', flag, '--', ...paths], MEASURE_MS);
      const total = text === HANGS ? undefined : /(\d+)\ttotal\n$/.exec(text)?.[1];
      return total === undefined ? undefined : Number(total);
    },
  };
}

function parseSpace(text: string): DiskSpace | undefined {
  const [blockSize = 0, blocks = 0, freeBlocks = 0, inodes = 0, freeInodes = 0] = text.split(' ').map(Number);
  // Such as /proc, which has no size.
  if (!(blocks > 0)) {
    return undefined;
  }
  return { bytes: blocks * blockSize, freeBytes: freeBlocks * blockSize, inodes, freeInodes };
}
