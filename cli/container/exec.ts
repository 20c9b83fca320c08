// skein exec: runs one more command in a container, and ends with its exit code.
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { CliError, EXIT_INTERRUPTED } from '../errors.ts';
import { list, text, toggle } from '../flags/flag.ts';
import { readEnvironmentFile, resolveEnvironment } from '../opts/pairs.ts';
import { chooseContainer } from './lists/choose.ts';
import { containerPath } from './copy/container_path.ts';
import { joinStreams } from './streams.ts';

export const command = defineCommand({
  usage: 'container exec [OPTIONS] CONTAINER COMMAND [ARG...]',
  summary: 'Execute a command in a running container',
  aliases: ['container exec', 'exec'],
  examples: [
    ['exec -it web sh', 'a shell in the container'],
    ['exec -u postgres db pg_dumpall > dump.sql', 'the output alone, in a file'],
  ],
  flags: {
    detach: toggle('Detached mode: run command in the background', 'd'),
    'detach-keys': text('Override the key sequence for detaching a container'),
    env: list('Set environment variables', 'e'),
    'env-file': list('Read in a file of environment variables'),
    interactive: toggle('Keep STDIN open even if not attached', 'i'),
    privileged: toggle('Give extended privileges to the command'),
    tty: toggle('Allocate a pseudo-TTY', 't'),
    user: text('Username or UID (format: "<name|uid>[:<group|gid>]")', 'u'),
    workdir: text('Working directory inside the container', 'w'),
  },
  args: { min: 2 },
  interspersed: false,
  async run(context, { flags, args: [asked = '', ...words] }) {
    const { detach, interactive, tty } = flags;
    if (tty && interactive && !detach && context.stdin.isTTY !== true) {
      throw new CliError('the input device is not a TTY');
    }
    const files = await Promise.all(flags['env-file'].map(readEnvironmentFile));
    const name = await chooseContainer(context.api, asked, context.stderr);
    return execIn(context, name, words, { ...flags, env: [...files.flat(), ...flags.env] });
  },
});

interface ExecOptions {
  readonly detach: boolean;
  readonly 'detach-keys'?: string | undefined;
  readonly env: readonly string[];
  readonly interactive: boolean;
  readonly privileged: boolean;
  readonly tty: boolean;
  readonly user: string | undefined;
  readonly workdir: string | undefined;
}

/** @returns the exit code of the command */
export async function execIn(
  context: Context,
  container: string,
  words: readonly string[],
  options: ExecOptions,
): Promise<number> {
  const { api, env } = context;
  const { detach, interactive, tty, 'detach-keys': detachKeys } = options;
  const { Id } = await api.post<{ readonly Id: string }>(containerPath(container, 'exec'), {
    body: {
      User: options.user,
      Privileged: options.privileged,
      Tty: tty,
      WorkingDir: options.workdir,
      AttachStdin: interactive && !detach,
      AttachStdout: !detach,
      AttachStderr: !detach,
      DetachKeys: detachKeys,
      Cmd: words,
      Env: resolveEnvironment(options.env, env),
    },
  });
  if (detach) {
    await api.post(`/exec/${Id}/start`, { body: { Detach: true, Tty: tty } });
    return 0;
  }
  return await runExec(context, Id, { tty, stdin: interactive, detachKeys });
}

async function runExec(
  context: Context,
  id: string,
  options: { readonly tty: boolean; readonly stdin: boolean; readonly detachKeys: string | undefined },
): Promise<number> {
  const { api, stdout } = context;
  const { rows, columns } = stdout;
  const size = options.tty && rows !== undefined && columns !== undefined ? [rows, columns] : undefined;
  const connection = await api.upgrade(`/exec/${id}/start`, {
    body: { Detach: false, Tty: options.tty, ConsoleSize: size },
  });
  const forget = context.onSignal((signal) => {
    if (signal === 'SIGWINCH' && options.tty) {
      const query = { h: stdout.rows, w: stdout.columns };
      // The command may have ended a moment ago.
      api.post(`/exec/${id}/resize`, { query }).catch(() => undefined);
    }
  });
  const how = await joinStreams(context, connection, options).finally(forget);
  if (how !== 'ended') {
    return how === 'detached' ? 0 : EXIT_INTERRUPTED;
  }
  const { ExitCode } = await api.get<{ readonly ExitCode: number | null }>(`/exec/${id}/json`);
  if (ExitCode === null) {
    throw new CliError('the connection ended before the command did, so its output is incomplete');
  }
  return ExitCode;
}
