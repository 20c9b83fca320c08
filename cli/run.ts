// Turns a command line into an exit code: global flags, the named command, help, and errors on stderr. It prints only
// through the given streams and never ends the process.
import { type Endpoint, findEndpoint } from './client/host.ts';
import type { Command } from './command.ts';
import type { Context, Output } from './context.ts';
import { type Advised, withAdvice } from './contexts/advice.ts';
import { CliError, EXIT_FAILURE, UsageError } from './errors.ts';
import { HelpRequested, parseFlags } from './flags/parse.ts';
import { GLOBAL_FLAGS, hostOptions } from './global_flags.ts';
import { ROOT } from './tree.ts';
import { type Entry, entryOf, type Group, isGroup } from './tree_entry.ts';
import { unknownCommand } from './unknown_command.ts';
import { SKEIN_VERSION } from './version.ts';

export interface RunEnvironment {
  readonly stdout: Output;
  readonly stderr: Output;
  readonly env: Readonly<Record<string, string | undefined>>;
  context(endpoint: Endpoint): Context;
}

/** @returns the exit code */
export async function run(words: readonly string[], environment: RunEnvironment): Promise<number> {
  if (words[0] === COMPLETE) {
    return completeLine(words.slice(1), environment);
  }
  let found: Found | undefined;
  let advised: Advised | undefined;
  try {
    const line = parseFlags(GLOBAL_FLAGS, words, { interspersed: false });
    if (line.flags.version) {
      environment.stdout.write(`skein version ${SKEIN_VERSION}\n`);
      return 0;
    }
    found = find(line.args);
    if (found.command === undefined) {
      return await showGroup(found, environment.stdout);
    }
    const command = await found.command();
    if (asksForHelp(command, found.rest)) {
      throw new HelpRequested();
    }
    const warn = (text: string) => environment.stderr.write(`${text}\n`);
    const endpoint = findEndpoint({ ...hostOptions(line.flags), warn }, environment.env);
    advised = withAdvice(environment.context(endpoint));
    return await command.execute(advised.context, found.rest);
  } catch (error) {
    // The usage of a command is the same for every cluster.
    const { stderr } = error instanceof UsageError ? environment : (advised?.context ?? environment);
    const code = await report(error, found, { ...environment, stderr });
    if (advised?.context.api.hasGrant && (isCut(error) || (error instanceof Error && isCut(error.cause)))) {
      stderr.write('A manager also cuts the connections of a grant that has ended or was removed.\n');
    }
    return code;
  } finally {
    advised?.finish();
  }
}

/** The completion scripts of the shells call this word. --help does not list it. */
const COMPLETE = '__complete';

async function completeLine(
  words: readonly string[],
  { stdout, env, context }: RunEnvironment,
): Promise<number> {
  const { answerCompletion } = await import('./completion/answer.ts');
  const api = (flags: Parameters<typeof hostOptions>[0]) =>
    context(findEndpoint({ ...hostOptions(flags), isUnattended: true }, env)).api;
  stdout.write(await answerCompletion(words, GLOBAL_FLAGS, api, env));
  return 0;
}

interface Found {
  /** The names walked so far: `service`, `ls`. */
  readonly path: readonly string[];
  readonly group: Group;
  readonly command: (() => Promise<Command>) | undefined;
  readonly rest: readonly string[];
}

function find(words: readonly string[]): Found {
  let group: Group = ROOT;
  const path: string[] = [];
  for (const [index, word] of words.entries()) {
    if (word === '--help' || word === '-h' || (word === 'help' && path.length === 0)) {
      continue;
    }
    const entry: Entry | undefined = entryOf(group, word);
    if (entry === undefined) {
      throw unknownCommand(group, path, word);
    }
    path.push(word);
    if (!isGroup(entry)) {
      const asked = words.slice(0, index).some((before) => ['--help', '-h', 'help'].includes(before));
      const rest = words.slice(index + 1);
      return { path, group, command: entry.load, rest: asked ? ['--help', ...rest] : rest };
    }
    group = entry;
  }
  return { path, group, command: undefined, rest: [] };
}

/** A line with mistakes may ask for --help too. After `--`, or after the image of a service, it is an argument. */
function asksForHelp(command: Command, rest: readonly string[]): boolean {
  const end = command.usage.includes('[ARG...]')
    ? rest.findIndex((word) => !word.startsWith('-'))
    : rest.indexOf('--');
  const own = end === -1 ? rest : rest.slice(0, end);
  return own.includes('--help');
}

async function showGroup(found: Found, out: Output): Promise<number> {
  if (found.path.length === 0) {
    const { rootHelp } = await import('./root_help.ts');
    out.write(rootHelp(found.group, GLOBAL_FLAGS, out.columns));
  } else {
    const { groupHelp } = await import('./group_help.ts');
    out.write(groupHelp(found.path, found.group, out.columns));
  }
  return 0;
}

async function report(
  error: unknown,
  found: Found | undefined,
  { stdout, stderr }: RunEnvironment,
): Promise<number> {
  if (error instanceof HelpRequested) {
    if (found?.command === undefined) {
      return showGroup(found ?? { path: [], group: ROOT, command: undefined, rest: [] }, stdout);
    }
    const { commandHelp } = await import('./help.ts');
    stdout.write(commandHelp(await found.command(), stdout.columns));
    return 0;
  }
  if (isCut(error)) {
    stderr.write(
      'the connection was lost before the answer was complete: skeind, or the node behind it, has stopped\n',
    );
    return EXIT_FAILURE;
  }
  if (!(error instanceof CliError)) {
    throw error;
  }
  const usage =
    error instanceof UsageError && found?.command !== undefined ? (await found.command()).usage : undefined;
  const name = ['skein', ...(found?.path ?? [])].join(' ');
  const more = error instanceof UsageError ? `\n\nRun '${name} --help' for more information` : '';
  if (error.message !== '') {
    stderr.write(`${error.message}${usage === undefined ? '' : `\n\nUsage:  skein ${usage}`}${more}\n`);
  }
  return error.exitCode;
}

function isCut(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ECONNRESET';
}
