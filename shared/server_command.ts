// Tells from a command line whether it starts a database server that skein knows. Pure.

/** By the name of the program, the kind of files that it serves. */
const SERVERS: ReadonlyMap<string, string> = new Map([
  ['postgres', 'postgres'],
  ['postmaster', 'postgres'],
  ['mysqld', 'mysql'],
  ['mysqld_safe', 'mysql'],
  ['mariadbd', 'mysql'],
  ['mariadbd-safe', 'mysql'],
  ['mongod', 'mongo'],
  ['redis-server', 'redis'],
  ['valkey-server', 'redis'],
]);
/** These run the rest of their command line. */
const WRAPPER = /entrypoint|^(?:tini|dumb-init|--)$/;
/** With one of these, a server prints a text and ends. */
const QUESTIONS: ReadonlySet<string> = new Set(['--version', '-V', '--help', '-?']);

/** Undefined for any other program, also if a server's name is among its arguments. */
export function serverKind(words: readonly string[]): string | undefined {
  return isQuestion(words) ? undefined : SERVERS.get(programOf(words));
}

/** The name of the first program that is no wrapper. An entrypoint script may be followed by a flag instead. */
export function programOf(words: readonly string[]): string {
  const names = words.map((word) => (word.startsWith('-') ? word : word.slice(word.lastIndexOf('/') + 1)));
  return names.find((name) => !WRAPPER.test(name)) ?? '';
}

export function isQuestion(words: readonly string[]): boolean {
  return words.some((word) => QUESTIONS.has(word));
}

/** True if the spec runs what its image runs, at most with other flags. */
export function runsDefault(spec: {
  readonly command: readonly string[];
  readonly args: readonly string[];
}): boolean {
  const [first = '-'] = spec.args;
  return spec.command.length === 0 && first.startsWith('-') && !isQuestion(spec.args);
}
