// Runs the hooks of one task in its container. The runner decides when.
import { access, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isOneOff } from '../../shared/api/one_off.ts';
import { endsWithin } from '../../shared/async/time_limit.ts';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import type { Clock } from '../../shared/clock.ts';
import { type Hook, POST_START_LABEL, PRE_STOP_LABEL } from '../../shared/api/compose_keys.ts';
import { type HookLabel, hooksOf, preStopLimitMs } from '../../shared/container/hooks.ts';
import { readableMessage, SkeinError } from '../../shared/errors.ts';
import { type ContainerTask, HOOK_FAILED } from '../../shared/model/task.ts';
import { lastLineOf } from '../../shared/text.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import { keepsData } from './stack_data.ts';

/** For one hook. A longer job belongs in a service of its own. */
const POST_START_LIMIT_MS = 10 * 60_000;
/** Between two tries of a hook. Most fail because their server does not listen yet. */
const AGAIN_MS = 5_000;
/** The managers store this much of a failed hook's output with the task. */
const MAX_LINE_LENGTH = 200;
/** The end of the output that is searched for that line. */
const MAX_OUTPUT_LENGTH = 4_096;

export interface HookDependencies {
  readonly clock: Clock;
  readonly runtime: ContainerRuntime;
}

/**
 * Runs those that have not succeeded under an earlier daemon. A task that writes data is not stopped for a hook, because
 * that could cut its first import. Its hook is tried again, like a health check.
 * @param signal ends the work without an error
 * @param onRetry gets the reason
 * @throws SkeinError `hook-failed`
 */
export async function runPostStart(
  dependencies: HookDependencies,
  task: ContainerTask,
  signal: AbortSignal,
  onRetry: (error: string) => void,
): Promise<void> {
  const { clock, runtime } = dependencies;
  for (const [index, hook] of ownHooks(task, POST_START_LABEL).entries()) {
    const name = `post_start[${index}]`;
    const mark = join(runtime.runDirectory(task.id), `${name}.done`);
    while (!signal.aborted && !(await exists(mark))) {
      const failure = await failureOf(
        dependencies,
        task,
        { name, hook, timeoutMs: POST_START_LIMIT_MS },
        signal,
      );
      if (signal.aborted) {
        return;
      }
      if (failure === undefined) {
        await writeFile(mark, '');
      } else if (keepsData(task)) {
        onRetry(failure);
        await clock.sleep(AGAIN_MS, signal).catch(() => undefined);
      } else {
        throw hookFailed(failure);
      }
    }
  }
}

/** @throws SkeinError `hook-failed`. Later hooks are then left out. */
export async function runPreStop(
  dependencies: HookDependencies,
  task: ContainerTask,
  signal: AbortSignal,
): Promise<void> {
  const { clock } = dependencies;
  const { container } = task.spec;
  const endsAt = clock.monotonic() + preStopLimitMs(container);
  for (const [index, hook] of ownHooks(task, PRE_STOP_LABEL).entries()) {
    const timeoutMs = Math.max(1, Math.round(endsAt - clock.monotonic()));
    const failure = await failureOf(
      dependencies,
      task,
      { name: `pre_stop[${index}]`, hook, timeoutMs },
      signal,
    );
    if (failure !== undefined) {
      throw hookFailed(failure);
    }
  }
}

/** A one-off command has its service's labels, but not the program that the hooks expect. */
function ownHooks(task: ContainerTask, key: HookLabel): readonly Hook[] {
  return isOneOff(task) ? [] : hooksOf(task.spec.container.labels, key);
}

interface Run {
  readonly name: string;
  readonly hook: Hook;
  readonly timeoutMs: number;
}

/** Undefined if the hook succeeds. The text has no part of the command, which may hold a password. */
async function failureOf(
  { clock, runtime: { execs } }: HookDependencies,
  task: ContainerTask,
  { name, hook, timeoutMs }: Run,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { groups, env } = task.spec.container;
  let said = '';
  try {
    signal.throwIfAborted();
    const id = execs.create(task.id, {
      command: hook.command,
      env: hook.env ?? [],
      user: hook.user ?? '',
      workingDir: hook.dir ?? '',
      privileged: hook.privileged ?? false,
      tty: false,
      attachStdin: false,
      attachStdout: true,
      attachStderr: true,
      detachKeys: '',
      container: { groups, setsHome: env.some((line) => line.startsWith('HOME=')), hasOwnProfile: true },
    });
    const streams = await execs.start(id, { attached: true });
    const read = new Promise<void>((end) => {
      const output = (_stream: string, data: Buffer) => {
        said = (said + data.toString()).slice(-MAX_OUTPUT_LENGTH);
        return true;
      };
      streams?.listen({ output, end });
    });
    const ended = untilAborted(Promise.all([execs.untilEnded(id), read]), signal);
    const isInTime = await endsWithin(clock, timeoutMs, ended).catch(() => false);
    streams?.close();
    const { state, pid, exitCode } = await execs.get(id);
    if (!isInTime && state === 'running' && pid > 0) {
      process.kill(pid, 'SIGKILL');
      return `${name} did not end within ${Math.round(timeoutMs / 1_000)} s`;
    }
    const words = [`${name} ended with ${exitCode ?? 'its container'}`, lastLineOf(said, MAX_LINE_LENGTH)];
    return exitCode === 0 ? undefined : words.filter(Boolean).join(': ');
  } catch (error) {
    return `${name} could not run: ${readableMessage(error)}`;
  }
}

function exists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}

function hookFailed(message: string): SkeinError {
  return new SkeinError('invalid', HOOK_FAILED, message);
}
