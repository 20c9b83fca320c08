// Runs a file tool such as cp or du, with a time limit.
import type { Clock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import { childResult } from '../kernel/process/child_result.ts';
import { type SpawnRequest, spawnProcess } from '../kernel/process/spawn.ts';

const TEXT_MAX_BYTES = 2000;

/**
 * @returns the beginning of its output
 * @throws SkeinError `tool-failed` with its own message, or the signal's reason
 */
export async function runTool(
  clock: Clock,
  command: readonly [file: string, ...args: string[]],
  options: Pick<SpawnRequest, 'view'> & {
    readonly timeoutMs: number;
    readonly signal: AbortSignal;
    readonly onStart?: (pid: number) => void;
  },
): Promise<string> {
  const { timeoutMs, signal, view } = options;
  signal.throwIfAborted();
  const [file, ...args] = command;
  const child = spawnProcess({
    file,
    args,
    view,
    env: { PATH: process.env['PATH'] ?? '/usr/sbin:/usr/bin:/sbin:/bin' },
    readFrom: [1, 2],
  });
  options.onStart?.(child.pid);
  const late = (): SkeinError => toolFailed(`${file} did not end within ${timeoutMs} ms`);
  const { code, stdout, stderr } = await childResult(
    child,
    { clock, limitMs: timeoutMs, signal, late },
    { stdoutMaxBytes: TEXT_MAX_BYTES, stderrMaxBytes: TEXT_MAX_BYTES },
  );
  if (code !== 0) {
    throw toolFailed(stderr.trim() || `${file} was killed`);
  }
  return stdout;
}

function toolFailed(reason: string): SkeinError {
  return new SkeinError('internal', 'tool-failed', reason);
}
