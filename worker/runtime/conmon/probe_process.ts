// Ends a probe whose time is over. Killing the OCI runtime alone would leave the probe running in its container.
import { readFile, rm } from 'node:fs/promises';
import { poll } from '../../../shared/async/poll.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { ExecResult } from '../api.ts';

/** The OCI runtime writes the id after the process has begun. This is the longest wait for it. */
const NAMING_LIMIT_MS = 5_000;
const LOOK_MS = 10;

export interface Probe {
  readonly clock: Clock;
  readonly pidFile: string;
  /** Runs the OCI runtime, and kills it when the signal is aborted. */
  readonly run: (signal: AbortSignal) => Promise<ExecResult>;
}

/** Runs a probe. When `over` is aborted, kills both its process and the OCI runtime. */
export async function runProbe({ clock, pidFile, run }: Probe, over: AbortSignal): Promise<ExecResult> {
  // The id of the last probe may belong to another process by now.
  await rm(pidFile, { force: true });
  const runtime = new AbortController();
  let hasEnded = false;
  const end = async (): Promise<void> => {
    const polling = { clock, everyMs: LOOK_MS, limitMs: NAMING_LIMIT_MS };
    const pid = await poll(polling, () => (hasEnded ? 0 : readPid(pidFile)));
    if (pid !== undefined && !hasEnded) {
      kill(pid);
    }
    runtime.abort();
  };
  over.addEventListener('abort', end, { once: true });
  if (over.aborted) {
    void end();
  }
  try {
    return { ...(await run(runtime.signal)), timedOut: over.aborted };
  } finally {
    hasEnded = true;
    over.removeEventListener('abort', end);
  }
}

async function readPid(pidFile: string): Promise<number | undefined> {
  const pid = Number(await readFile(pidFile, 'utf8').catch(() => ''));
  return pid > 1 ? pid : undefined;
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has just ended.
  }
}
