// Measures what could grow without end on each host, before each round.
import { appendFileSync, readdirSync, readFileSync, statfsSync } from 'node:fs';
import { run } from '../support/command.ts';
import { daemonPid, stateOf } from '../support/lab.ts';
import { HOSTS } from './machines.ts';

const MIB = 1024 * 1024;
const COLUMNS = ['minute', 'host', 'pid', 'skeind_MiB', 'manager_MiB', 'open_files', 'disk_MiB', 'store_KiB'];

export async function noteLevels(file: string, round: number, beganMs: number): Promise<void> {
  const rows: (string | number)[][] = round === 0 ? [COLUMNS] : [];
  for (const host of HOSTS) {
    const pid = await daemonPid(host);
    const manager = await run('pgrep', ['-P', `${pid}`, '-f', 'manager/main.js'], { mayFail: true });
    const [ofSkeind, ofManager] = [useOf(pid), useOf(Number.parseInt(manager.stdout, 10))];
    const { blocks, bfree, bsize } = statfsSync(stateOf(host));
    const store = await run('du', ['-sk', `${stateOf(host)}/manager`], { mayFail: true });
    rows.push([
      Math.round((Date.now() - beganMs) / 60_000),
      host,
      pid,
      ofSkeind.memoryMib,
      ofManager.memoryMib,
      ofSkeind.files + ofManager.files,
      Math.round(((blocks - bfree) * bsize) / MIB),
      Number.parseInt(store.stdout, 10),
    ]);
  }
  appendFileSync(file, rows.map((row) => `${row.join('\t')}\n`).join(''));
}

/** A process that has just ended has no figures: NaN. */
function useOf(pid: number): { readonly memoryMib: number; readonly files: number } {
  try {
    const [, residentKib] = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
    return {
      memoryMib: Math.round(Number(residentKib) / 1024),
      files: readdirSync(`/proc/${pid}/fd`).length,
    };
  } catch {
    return { memoryMib: Number.NaN, files: Number.NaN };
  }
}
