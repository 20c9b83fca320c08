// Waits for a child process: gives it its input, collects its output, and kills it when its time is over.
import type { Socket } from 'node:net';
import { type TimeLimit, withTimeLimit } from '../../../shared/async/time_limit.ts';
import { type SpawnedProcess, textOf } from './spawn.ts';

export interface ChildResult {
  /** Undefined if a signal ended the child. */
  readonly code: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

export interface ChildStreams {
  /** Needs a child with `writeTo: [0]`. */
  readonly input?: string;
  /** A child that writes more than this loses its pipe, which ends it. */
  readonly stdoutMaxBytes: number;
  readonly stderrMaxBytes: number;
}

/**
 * @param child its streams that are not in `readFrom` are empty in the result
 * @throws the reason of the limit or of its signal. The child is killed then.
 * @example
 * const child = spawnProcess({ file: 'nft', args: ['-f', '-'], env, readFrom: [1, 2], writeTo: [0] });
 * const limit = { clock, limitMs: 10_000 };
 * const { code } = await childResult(child, limit, { input: rules, stdoutMaxBytes: 1000, stderrMaxBytes: 1000 });
 */
export function childResult(
  child: SpawnedProcess,
  limit: TimeLimit,
  { input, stdoutMaxBytes, stderrMaxBytes }: ChildStreams,
): Promise<ChildResult> {
  return withTimeLimit(limit, async (signal) => {
    killWhenAborted(child, signal);
    try {
      const [stdout, stderr, { code }] = await Promise.all([
        textOf(child.pipes.get(1), stdoutMaxBytes),
        textOf(child.pipes.get(2), stderrMaxBytes),
        child.exited,
        write(child.pipes.get(0), input ?? ''),
      ]);
      return { code, stdout, stderr };
    } catch (error) {
      signal.throwIfAborted();
      throw error;
    }
  });
}

/**
 * Kills the child when the signal is aborted, and closes its pipes: processes that the child started may keep them open.
 * @param signal of this piece of work alone, because the listener stays
 */
export function killWhenAborted(child: SpawnedProcess, signal: AbortSignal): void {
  const kill = (): void => {
    child.kill('SIGKILL');
    for (const pipe of child.pipes.values()) {
      pipe.destroy();
    }
  };
  signal.addEventListener('abort', kill, { once: true });
  if (signal.aborted) {
    kill();
  }
}

/** Resolves when the pipe is closed. A child that ends early breaks the pipe, and its exit code says why. */
function write(pipe: Socket | undefined, input: string): Promise<void> {
  return new Promise((resolve) => {
    if (pipe === undefined) {
      resolve();
      return;
    }
    pipe.once('error', () => resolve());
    pipe.once('close', () => resolve());
    pipe.end(input, () => pipe.destroy());
  });
}
