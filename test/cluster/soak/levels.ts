// Measures what could grow without end on each host, after each round.
import { appendFileSync, readdirSync, readFileSync, statfsSync } from 'node:fs';
import { run } from '../support/command.ts';
import { daemonPid, stateOf } from '../support/lab.ts';
import { HOSTS } from './machines.ts';

const MIB = 1024 * 1024;
const COLUMNS = ['round', 'host', 'pid', 'memory MiB', 'open files', 'disk MiB', 'store KiB'];

export async function noteLevels(file: string, round: number): Promise<void> {
  const rows: (string | number)[][] = round === 0 ? [COLUMNS] : [];
  for (const host of HOSTS) {
    const pid = await daemonPid(host);
    const [, residentKib] = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
    const { blocks, bfree, bsize } = statfsSync(stateOf(host));
    const store = await run('du', ['-sk', `${stateOf(host)}/manager`], { mayFail: true });
    rows.push([
      round,
      host,
      pid,
      Math.round(Number(residentKib) / 1024),
      readdirSync(`/proc/${pid}/fd`).length,
      Math.round(((blocks - bfree) * bsize) / MIB),
      Number.parseInt(store.stdout, 10),
    ]);
  }
  appendFileSync(file, rows.map((row) => `${row.join('\t')}\n`).join(''));
}
