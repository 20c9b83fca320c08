// The flags that `stack run` and `stack exec` share. As in Compose, input is attached, and a terminal gets a terminal.
import type { Context } from '../../context.ts';
import { CliError, UsageError } from '../../errors.ts';
import { list, text, toggle, type Values } from '../../flags/flag.ts';

export const PROCESS_FLAGS = {
  env: list('Set environment variables', 'e'),
  interactive: toggle('Attach standard input', 'i', true),
  'no-TTY': toggle('Allocate no pseudo-TTY, also on a terminal', 'T'),
  tty: toggle('Allocate a pseudo-TTY (default: if input and output are terminals)', 't'),
  user: text('Username or UID (format: "<name|uid>[:<group|gid>]")', 'u'),
  workdir: text('Working directory inside the container', 'w'),
};

export function wantsTerminal({ stdin, stdout }: Context, flags: Values<typeof PROCESS_FLAGS>): boolean {
  if (flags.tty && flags['no-TTY']) {
    throw new UsageError('give either --tty or --no-TTY');
  }
  if (flags.tty && flags.interactive && stdin.isTTY !== true) {
    throw new CliError('the input device is not a TTY: leave out --tty');
  }
  return flags.tty || (!flags['no-TTY'] && stdin.isTTY === true && stdout.isTTY === true);
}

/** Flags end at the first argument, so a `--` behind the service would reach the container. */
export function splitCommand(words: readonly string[]): {
  readonly key: string;
  readonly words: readonly string[];
} {
  const [key, ...rest] = words;
  if (key === undefined) {
    throw new UsageError('name a service behind the stack');
  }
  return { key, words: rest[0] === '--' ? rest.slice(1) : rest };
}
