// Keeps skeind working when containers take all of the host's memory. The kernel then evicts the code of programs, and at
// last kills the process with the highest OOM score (proc_pid_oom_score_adj(5), mlock(2)).
import { readFileSync, writeFileSync } from 'node:fs';
import { raw } from '../../../shared/system_calls/libc.ts';

/** As for dockerd. The kernel then counts half of the host's memory less for the process. */
export const DAEMON_OOM_SCORE = -500;
const MLOCK_ONFAULT = 1;
/** A line of /proc/PID/maps for a part of a file that the process cannot write. */
const CODE_MAPPING = /^([0-9a-f]+)-([0-9a-f]+) r-[x-]p \S+ \S+ [1-9]/gm;

/**
 * Children inherit the score: the manager, the proxy, and every helper. A lower score stays.
 * @returns false if the kernel refuses, as it does without CAP_SYS_RESOURCE
 */
export function lowerOomScore(score: number): boolean {
  return Number(readFileSync('/proc/self/oom_score_adj', 'utf8')) <= score || setOomScore('self', score);
}

/** For a child whose memory grows with the user's data. The kernel would otherwise kill every container before it. */
export function resetOomScore(pid: number): void {
  setOomScore(pid, 0);
}

function setOomScore(pid: number | 'self', score: number): boolean {
  try {
    writeFileSync(`/proc/${pid}/oom_score_adj`, String(score));
    return true;
  } catch {
    return false;
  }
}

/**
 * Keeps each page of Node.js and its libraries in memory once this process has used it. Without swap, the kernel would evict
 * and read them again and again before it kills anything. This loads no page, and the manager shares most of them.
 * @returns false if the kernel refuses, as it does without CAP_IPC_LOCK
 */
export function lockUsedCode(): boolean {
  const mappings = Array.from(readFileSync('/proc/self/maps', 'latin1').matchAll(CODE_MAPPING));
  return mappings.every(([, from, to]) => {
    const start = BigInt(`0x${from}`);
    return raw.mlock2(start, BigInt(`0x${to}`) - start, MLOCK_ONFAULT) === 0;
  });
}
