// Recognizes a process again. The kernel reuses pids, but a pid with its start time is unique until the next reboot.
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { readShortFile } from '../../kernel/files/small_file.ts';

export interface ProcessIdentity {
  readonly pid: number;
  /** Clock ticks since boot, field 22 of /proc/<pid>/stat. */
  readonly startTicks: number;
}

/** The process of this pid. Undefined if there is none, or if it is a zombie. */
export async function identifyProcess(pid: number): Promise<ProcessIdentity | undefined> {
  if (pid <= 0) {
    return undefined;
  }
  let stat: string;
  try {
    stat = await readShortFile(`/proc/${pid}/stat`);
  } catch {
    // ENOENT, or ESRCH when the process ends during the read.
    return undefined;
  }
  // The second field is the name in parentheses. It may have spaces, so fields are counted from its end.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state, startTicks] = [fields[0], Number(fields[19])];
  return state === 'Z' || state === 'X' || !Number.isSafeInteger(startTicks)
    ? undefined
    : { pid, startTicks };
}

export async function isAlive({ pid, startTicks }: ProcessIdentity): Promise<boolean> {
  const now = await identifyProcess(pid);
  return now !== undefined && now.startTicks === startTicks;
}

/** Sends the signal if this process still runs. */
export async function signalProcess(identity: ProcessIdentity, signal: number): Promise<void> {
  if (!(await isAlive(identity))) {
    return;
  }
  try {
    process.kill(identity.pid, signal);
  } catch (error) {
    if (!hasErrno(error, 'ESRCH')) {
      throw error;
    }
  }
}
