// The database servers that skein knows, each with its own files, and what "the same program" means. Pure.
import { parseNameIfValid } from './image_reference.ts';

interface Server {
  readonly kind: string;
  /** Names of its process, and of the launchers that its images run. */
  readonly programs: readonly string[];
  /** A virtual machine runs it, and has this in its command line. */
  readonly inMachine?: RegExp;
  /** With one of these arguments, the program is a tool. */
  readonly tools?: readonly string[];
  /** It makes one of these in the folder of its data. */
  readonly files: readonly string[];
}

const SERVERS: readonly Server[] = [
  { kind: 'postgres', programs: ['postgres', 'postmaster'], files: ['PG_VERSION'] },
  {
    kind: 'mysql',
    programs: ['mysqld', 'mysqld_safe', 'mariadbd', 'mariadbd-safe'],
    files: ['ibdata1', 'aria_log_control'],
  },
  { kind: 'mongo', programs: ['mongod'], files: ['WiredTiger'] },
  {
    kind: 'redis',
    programs: ['redis-server', 'valkey-server'],
    tools: ['--sentinel'],
    files: ['dump.rdb', 'appendonly.aof', 'appendonlydir'],
  },
  { kind: 'sqlserver', programs: ['sqlservr'], files: ['master.mdf'] },
  { kind: 'couchdb', programs: ['couchdb'], inMachine: /\bcouchdb\b/, files: ['_dbs.couch'] },
  {
    kind: 'influxdb',
    programs: ['influxd'],
    tools: ['backup', 'restore', 'inspect', 'version'],
    files: ['influxd.bolt'],
  },
  {
    kind: 'elasticsearch',
    programs: ['elasticsearch', 'eswrapper', 'opensearch'],
    inMachine: /\borg\.(?:elasticsearch|opensearch)\.bootstrap\./,
    files: ['node.lock'],
  },
  { kind: 'prometheus', programs: ['prometheus'], files: ['chunks_head'] },
];
/** Of Java and Erlang. */
const MACHINES: ReadonlySet<string> = new Set(['java', 'beam', 'beam.smp']);
/** These run the rest of their command line. */
const WRAPPER = /entrypoint|^(?:tini|dumb-init|--|exec|env|nohup)$/;
/** The same, as the user that is their first argument. */
const USER_SWITCH = /^(?:gosu|su-exec)$/;
const ASSIGNMENT = /^\w+=/;
const SHELL = /^(?:ba|a|da|z)?sh$/;
/** `-c`, also among other letters, as in `-ec`. */
const SCRIPT_FLAG = /^-[a-z]*c[a-z]*$/;
/** With one of these, a server prints a text and ends. */
const QUESTIONS: readonly string[] = ['--version', '-V', '--help', '-?'];

export interface Program {
  readonly image: string;
  /** Equal for images with the same content. */
  readonly imageId?: string | undefined;
  readonly words: readonly string[];
}

/** The kind of server that a command line runs. Undefined for any other program, also with a server's name as an argument. */
export function serverKind(words: readonly string[]): string | undefined {
  const program = programOf(words);
  const server = SERVERS.find(({ programs, inMachine }) =>
    MACHINES.has(program) ? inMachine?.test(words.join(' ')) : programs.includes(program),
  );
  const isTool = [...QUESTIONS, ...(server?.tools ?? [])].some((word) => words.includes(word));
  return isTool ? undefined : server?.kind;
}

/** Like `serverKind`, for a container's command. That may be a shell with a script, as in `sh -c "exec postgres"`. */
export function startedKind(words: readonly string[]): string | undefined {
  const flagAt = SHELL.test(programOf(words)) ? words.findIndex((word) => SCRIPT_FLAG.test(word)) : -1;
  const script = flagAt < 0 ? undefined : words[flagAt + 1];
  const commands = script === undefined ? [words] : commandsOf(script);
  return commands.map(serverKind).find((kind) => kind !== undefined);
}

/** It is no shell: it splits at operators and blanks, and drops quotes and the keywords before a command. */
function commandsOf(script: string): readonly (readonly string[])[] {
  const isWord = (word: string) => !['', 'then', 'else', 'do'].includes(word);
  return script
    .replaceAll('\\\n', ' ')
    .replace(/["']/g, '')
    .split(/[;&|\n]/)
    .map((command) => command.split(/\s+/).filter(isWord));
}

/** The kind of server that makes a file of this name. */
export function kindOfFile(name: string): string | undefined {
  return SERVERS.find(({ files }) => files.includes(name))?.kind;
}

/** The entrypoints of the usual images hand such flags to the image's own command. */
export function hasOnlyFlags(words: readonly string[]): boolean {
  return programOf(words).startsWith('-') && !QUESTIONS.some((word) => words.includes(word));
}

/** Registry, namespace and tag do not count, because a mirror or another version has the same server. */
export function isSameImage(a: Omit<Program, 'words'>, b: Omit<Program, 'words'>): boolean {
  const hasSameContent = a.imageId !== undefined && a.imageId === b.imageId;
  return hasSameContent || shortName(a.image) === shortName(b.image);
}

export function isSameProgram(a: Program, b: Program): boolean {
  return a.words.join('\0') === b.words.join('\0') && isSameImage(a, b);
}

/**
 * True if the second is the first with more arguments, or with fewer flags. A start script then runs the same server.
 * @param entrypointWords so many words of the second are its entrypoint, which may run any command that follows
 */
export function isSameStart(first: Program, second: Program, entrypointWords: number): boolean {
  const isQuestion = second.words.some((word) => QUESTIONS.includes(word));
  const hasBareShell = [first, second].some(({ words }) => SHELL.test(lastPart(words.at(-1) ?? '')));
  if (isQuestion || hasBareShell || !isSameImage(first, second)) {
    return isSameProgram(first, second);
  }
  const added = wordsAfter(first.words, second.words);
  if (added === undefined) {
    const [dropped = ''] = wordsAfter(second.words, first.words) ?? [];
    return dropped.startsWith('-');
  }
  const [next] = added;
  const isOnlyEntrypoint = first.words.length <= entrypointWords && second.words.length > entrypointWords;
  const takesCommand = isOnlyEntrypoint || programOf(first.words) === '';
  return next === undefined || next.startsWith('-') || !takesCommand;
}

/** `sh start.sh`, `sh -c start.sh` and `env A=1 start.sh` run what `start.sh` runs. A script counts word by word. */
function withoutShell(words: readonly string[]): readonly string[] {
  const split = words.join(' ').trim().split(/\s+/);
  const firstProgram = split.findIndex((word) => lastPart(word) !== 'env' && !ASSIGNMENT.test(word));
  const all = split.slice(Math.max(0, firstProgram));
  const shellAt = all.findIndex((word) => SHELL.test(lastPart(word)));
  const scriptAt = all.findIndex((word, at) => at > shellAt && !word.startsWith('-') && word !== 'exec');
  return shellAt < 0 || scriptAt < 0 ? all : all.toSpliced(shellAt, scriptAt - shellAt);
}

/** Undefined unless `whole` begins with `start`. */
function wordsAfter(start: readonly string[], whole: readonly string[]): readonly string[] | undefined {
  const begin = withoutShell(start);
  const all = withoutShell(whole);
  return begin.every((word, at) => word === all[at]) ? all.slice(begin.length) : undefined;
}

/** The name of the first program that is no wrapper. An entrypoint script may be followed by a flag instead. */
function programOf(words: readonly string[]): string {
  const names = words
    .filter((word) => !ASSIGNMENT.test(word))
    .map((word) => (word.startsWith('-') ? word : lastPart(word)));
  const isWrapping = (name: string, at: number) =>
    WRAPPER.test(name) || USER_SWITCH.test(name) || USER_SWITCH.test(names[at - 1] ?? '');
  return names.find((name, at) => !isWrapping(name, at)) ?? '';
}

function shortName(image: string): string {
  return lastPart(parseNameIfValid(image)?.path ?? image);
}

function lastPart(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
