// Asks the installed runc, crun and conmon what they can do. Distributions ship versions that lie years apart, and an old
// runtime ignores in silence what it does not know.
import { execFile } from 'node:child_process';
import { monitorTooOld } from '../errors.ts';

/** An answer takes a few milliseconds. */
const ANSWER_LIMIT_MS = 10_000;

export interface RuntimeAbilities {
  /** It knows the mount option `rro`. Another runtime would leave such a mount writable. */
  readonly recursiveReadOnly: boolean;
  /** It takes a compiled system call filter in place of the rules. */
  readonly compiledFilters: boolean;
  /** A command without a terminal gets no session and no process group. */
  readonly lacksExecSessions?: true;
}

/** The options of conmon that skein uses and early versions lack. */
const MONITOR_OPTIONS = [
  '--api-version',
  '--exec-attach',
  '--full-attach',
  '--log-size-max',
  '--no-sync-log',
  '--persist-dir',
  '--runtime-arg',
  '--sync',
];

/** Goes by the version, because the old runtimes have no verb `features`. An unreadable version counts as old. */
export async function askRuntime(path: string): Promise<RuntimeAbilities> {
  const answer = (await ask(path, '--version')) ?? '';
  const [, name, major, minor] = /^(crun|runc) version (\d+)\.(\d+)/.exec(answer) ?? [];
  const isFrom = (program: string, leastMajor: number, leastMinor: number): boolean =>
    name === program && (Number(major) - leastMajor || Number(minor) - leastMinor) >= 0;
  return {
    recursiveReadOnly: isFrom('runc', 1, 1) || isFrom('crun', 1, 4),
    // The oldest version with which this was tried.
    compiledFilters: isFrom('crun', 1, 8),
    ...(name === 'crun' && !isFrom('crun', 1, 20) && { lacksExecSessions: true }),
  };
}

/** @throws SkeinError `runtime-too-old` if conmon's help lacks an option that every container needs */
export async function checkMonitor(path: string): Promise<void> {
  const words = (await ask(path, '--help'))?.split(/[\s=,]+/);
  const missing = MONITOR_OPTIONS.filter((option) => words?.includes(option) === false);
  if (missing.length > 0) {
    throw monitorTooOld(path, missing);
  }
}

/** Undefined if the program fails. Its first container then shows why. */
function ask(path: string, option: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    execFile(path, [option], { timeout: ANSWER_LIMIT_MS, killSignal: 'SIGKILL' }, (error, stdout) =>
      resolve(error === null ? stdout : undefined),
    );
  });
}
