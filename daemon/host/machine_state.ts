// Tells whether containers end with the daemon. They survive a restart of the daemon, but not a stop of the machine
// or an uninstallation.
import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';

/** systemd usually answers at once. A host that is short of memory may take many seconds to start systemctl. */
const ANSWER_LIMIT_MS = 20_000;

/** False where there is no systemd, or no answer. */
export function isMachineStopping(limitMs = ANSWER_LIMIT_MS): Promise<boolean> {
  return new Promise((resolve) => {
    const options = { timeout: limitMs, killSignal: 'SIGKILL' } as const;
    // The exit code is 0 only for `running`, so only the output tells the state.
    execFile('systemctl', ['is-system-running'], options, (_error, state) =>
      resolve(state.trim() === 'stopping'),
    );
  });
}

/** True if deploy/end-node.sh asked for the end of all containers. Reading the mark removes it. */
export async function takeEndMark(execRoot: string): Promise<boolean> {
  try {
    await rm(join(execRoot, 'end-containers'));
    return true;
  } catch {
    return false;
  }
}
