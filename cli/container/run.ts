// skein run: creates a container, attaches to it, starts it, and ends with its exit code.
import { ApiError } from '../client/client.ts';
import { jsonLines } from '../client/json_lines.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { CliError, EXIT_FAILURE, EXIT_INTERRUPTED, EXIT_USAGE } from '../errors.ts';
import { chosenStreams } from './options/attach_flags.ts';
import type { Streams } from './options/create_body.ts';
import { createContainer } from './create_container.ts';
import { RUN_FLAGS } from './options/create_flags.ts';
import { joinStreams } from './streams.ts';

/** Shells' exit codes for a program that cannot be executed, or is not there. */
const EXIT_NOT_EXECUTABLE = 126;
const EXIT_NOT_FOUND = 127;
const NOT_FOUND = /executable file not found|no such file or directory/;
const NOT_EXECUTABLE = /permission denied|is a directory/;

export const command = defineCommand({
  usage: 'container run [OPTIONS] IMAGE [COMMAND] [ARG...]',
  summary: 'Create and run a new container from an image',
  aliases: ['container run', 'run'],
  examples: [
    ['run --rm -it busybox sh', 'a shell in a new container, which is removed at its end'],
    ['run -d --name web -p 8080:80 nginx:alpine', 'a container in the background'],
  ],
  flags: RUN_FLAGS,
  args: { min: 1 },
  interspersed: false,
  async run(context, call) {
    const { flags } = call;
    const streams = chosenStreams(flags);
    if (flags.tty && streams.stdin && context.stdin.isTTY !== true) {
      throw new CliError('the input device is not a TTY', { exitCode: EXIT_FAILURE });
    }
    const id = await createContainer(context, call, streams).catch(neverRan);
    if (flags.detach) {
      await start(context, id);
      context.stdout.write(`${id}\n`);
      return 0;
    }
    return runAttached(context, id, streams, {
      tty: flags.tty,
      isRemoved: flags.rm,
      detachKeys: flags['detach-keys'],
      passesSignals: flags['sig-proxy'],
    });
  },
});

export interface RunOptions {
  readonly tty: boolean;
  readonly isRemoved: boolean;
  readonly detachKeys: string | undefined;
  readonly passesSignals: boolean;
  /** It runs already. */
  readonly isStarted?: boolean;
}

/** @returns the container's exit code, or 0 when the user leaves it running by the keys */
export async function runAttached(
  context: Context,
  id: string,
  streams: Streams,
  { tty, isRemoved, detachKeys, passesSignals, isStarted = false }: RunOptions,
): Promise<number> {
  const { api } = context;
  // Attached before the start, so that nothing of the output is missed.
  const connection = await api
    .upgrade(`/containers/${id}/attach`, { query: { stream: true, ...streams, detachKeys } })
    .catch(neverRan);
  const condition = isRemoved ? 'removed' : 'next-exit';
  const ended = await api
    .stream('POST', `/containers/${id}/wait`, { query: { condition }, endless: true })
    .catch(neverRan);
  const forget = context.onSignal((signal) => {
    if (signal === 'SIGWINCH') {
      void resize(context, id, tty);
    } else if (passesSignals) {
      // The container may have ended a moment ago.
      api.post(`/containers/${id}/kill`, { query: { signal } }).catch(() => undefined);
    }
  });
  try {
    const joined = joinStreams(context, connection, { tty, stdin: streams.stdin, detachKeys, passesSignals });
    joined.catch(() => undefined);
    if (isStarted) {
      void resize(context, id, tty);
    } else {
      await start(context, id).catch((error: unknown) => {
        connection.destroy();
        throw error;
      });
    }
    const how = await joined;
    if (how !== 'ended') {
      return how === 'detached' ? 0 : EXIT_INTERRUPTED;
    }
    for await (const { StatusCode } of jsonLines<{ readonly StatusCode: number }>(ended)) {
      return StatusCode;
    }
    throw new CliError('the daemon did not say how the container ended', { exitCode: EXIT_USAGE });
  } finally {
    forget();
    ended.destroy();
  }
}

export async function resize({ api, stdout }: Context, id: string, tty: boolean): Promise<void> {
  const { rows, columns } = stdout;
  if (tty && rows !== undefined && columns !== undefined) {
    await api.post(`/containers/${id}/resize`, { query: { h: rows, w: columns } }).catch(() => undefined);
  }
}

export async function start({ api }: Context, id: string): Promise<void> {
  await api.post(`/containers/${id}/start`, { endless: true }).catch((error: unknown) => {
    if (!(error instanceof ApiError)) {
      return neverRan(error);
    }
    throw new CliError(error.message, { exitCode: exitCodeOfRefusal(error.message), cause: error });
  });
}

/** @param message of the OCI runtime, which has no code for these reasons */
export function exitCodeOfRefusal(message: string): number {
  return NOT_FOUND.test(message)
    ? EXIT_NOT_FOUND
    : NOT_EXECUTABLE.test(message)
      ? EXIT_NOT_EXECUTABLE
      : EXIT_USAGE;
}

/** Docker's exit code for a container whose program never ran is 125. */
function neverRan(error: unknown): never {
  throw error instanceof CliError && error.exitCode === EXIT_FAILURE
    ? new CliError(error.message, { exitCode: EXIT_USAGE, cause: error })
    : error;
}
