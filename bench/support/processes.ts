// Processes of this machine as /proc shows them: who descends from whom, what memory each holds, and how long this one
// had to wait for a processor.
import { readFileSync } from 'node:fs';
import { readFile, readdir } from 'node:fs/promises';

export interface ProcessMemory {
  /** Resident set, KiB: shared pages counted whole. */
  readonly rssKib: number;
  /** Proportional set, KiB: each shared page divided by its users. Sums of it are honest. */
  readonly pssKib: number;
}

export interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  /** Arguments joined by blanks. */
  readonly command: string;
}

export async function listProcesses(): Promise<readonly ProcessEntry[]> {
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name)).map(Number);
  const entries = await Promise.all(pids.map(readEntry));
  return entries.filter((entry) => entry !== undefined);
}

/** Zero for a process that is gone. */
export async function memoryOf(pid: number): Promise<ProcessMemory> {
  try {
    const text = await readFile(`/proc/${pid}/smaps_rollup`, 'utf8');
    return { rssKib: field(text, 'Rss'), pssKib: field(text, 'Pss') };
  } catch {
    return { rssKib: 0, pssKib: 0 };
  }
}

/** The most resident memory that the process has ever had. */
export async function peakKib(pid: number): Promise<number> {
  return field(await readFile(`/proc/${pid}/status`, 'utf8'), 'VmHWM');
}

export async function sumMemory(pids: readonly number[]): Promise<ProcessMemory> {
  const all = await Promise.all(pids.map(memoryOf));
  return {
    rssKib: all.reduce((sum, one) => sum + one.rssKib, 0),
    pssKib: all.reduce((sum, one) => sum + one.pssKib, 0),
  };
}

/** How busy the machine is: how many times longer this process waited for a processor than it had one. */
export class ProcessorWait {
  private readonly begin = schedule();

  /** Since this was made. */
  read(): number {
    const now = schedule();
    return (now.waitedNs - this.begin.waitedNs) / Math.max(now.ranNs - this.begin.ranNs, 1);
  }
}

function schedule(): { readonly ranNs: number; readonly waitedNs: number } {
  const [ranNs = 0, waitedNs = 0] = readFileSync('/proc/self/schedstat', 'utf8').split(' ').map(Number);
  return { ranNs, waitedNs };
}

async function readEntry(pid: number): Promise<ProcessEntry | undefined> {
  try {
    const [stat, command] = await Promise.all([
      readFile(`/proc/${pid}/stat`, 'utf8'),
      readFile(`/proc/${pid}/cmdline`, 'utf8'),
    ]);
    const [, parent = '0'] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return { pid, parent: Number(parent), command: command.replaceAll('\0', ' ').trim() };
  } catch {
    return undefined;
  }
}

function field(text: string, name: string): number {
  return Number(new RegExp(`^${name}:\\s+(\\d+) kB`, 'm').exec(text)?.[1] ?? 0);
}

/** Ticks of 10 ms: user and system, own and of children that have ended (proc(5)). */
export async function processorMs(pids: readonly number[], { withChildren = true } = {}): Promise<number> {
  const ticks = pids.map(async (pid) => {
    const stat = await readFile(`/proc/${pid}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields.slice(11, withChildren ? 15 : 13).reduce((sum, field) => sum + Number(field), 0);
  });
  return (await Promise.all(ticks)).reduce((sum, own) => sum + own, 0) * 10;
}

/** Processor time of all threads. */
export async function spentMs(pid: number): Promise<number> {
  const threads = await readdir(`/proc/${pid}/task`);
  const texts = await Promise.all(threads.map((id) => readFile(`/proc/${pid}/task/${id}/schedstat`, 'utf8')));
  return texts.reduce((sum, text) => sum + Number.parseInt(text, 10), 0) / 1e6;
}
