// Reads what the kernel counts of the whole machine.
import { readFile, statfs } from 'node:fs/promises';
import { loadavg } from 'node:os';

/** The kernel counts in hundredths of a second towards programs. */
const TICKS_PER_SECOND = 100;

export interface MachineCounters {
  /** Time of all processors since the boot. */
  readonly busySeconds: number;
  readonly idleSeconds: number;
  readonly processors: number;
  readonly memoryBytes: number;
  readonly totalMemoryBytes: number;
  readonly diskBytes: number;
  /** Without the blocks that are kept for root, so that the share in use is the one that `df` shows. */
  readonly totalDiskBytes: number;
  readonly load: number;
}

/** @param root a path on the file system to measure */
export async function readMachine(root: string): Promise<MachineCounters> {
  const [times, memory, disk] = await Promise.all([
    readFile('/proc/stat', 'latin1'),
    readFile('/proc/meminfo', 'latin1'),
    statfs(root),
  ]);
  const diskBytes = (disk.blocks - disk.bfree) * disk.bsize;
  return {
    ...parseTimes(times),
    ...parseMemory(memory),
    diskBytes,
    totalDiskBytes: diskBytes + disk.bavail * disk.bsize,
    load: loadavg()[0] ?? 0,
  };
}

function parseTimes(text: string) {
  const [all = '', ...each] = text.split('\n').filter((line) => line.startsWith('cpu'));
  const [, user = 0, nice = 0, system = 0, idle = 0, iowait = 0, irq = 0, softirq = 0] = all
    .split(/\s+/)
    .map(Number);
  return {
    busySeconds: (user + nice + system + irq + softirq) / TICKS_PER_SECOND,
    idleSeconds: (idle + iowait) / TICKS_PER_SECOND,
    processors: each.length,
  };
}

function parseMemory(text: string) {
  const bytes = (line: RegExp): number => Number(line.exec(text)?.[1] ?? 0) * 1024;
  const totalMemoryBytes = bytes(/^MemTotal:\s*(\d+)/m);
  return { totalMemoryBytes, memoryBytes: Math.max(0, totalMemoryBytes - bytes(/^MemAvailable:\s*(\d+)/m)) };
}
