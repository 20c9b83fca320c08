// Finds misspelt instructions and flags before the first step runs, and arguments that no ARG takes. Pure.
import { badDockerfile, type Instruction, type ParsedFile, unsupported } from './parse.ts';
import { splitWords, type Variables } from './words.ts';

const PLAIN = 'ARG CMD ENTRYPOINT ENV EXPOSE LABEL MAINTAINER ONBUILD SHELL STOPSIGNAL USER VOLUME WORKDIR';
const FLAGS: ReadonlyMap<string, readonly string[]> = new Map<string, readonly string[]>([
  ...PLAIN.split(' ').map((keyword) => [keyword, []] as const),
  ['FROM', ['platform']],
  ['RUN', ['mount', 'network', 'security']],
  ['COPY', ['from', 'chown', 'chmod', 'link']],
  ['ADD', ['from', 'chown', 'chmod', 'link', 'checksum', 'keep-git-dir', 'unpack']],
  ['HEALTHCHECK', ['interval', 'timeout', 'start-period', 'start-interval', 'retries']],
]);
/** BuildKit has these. */
const UNSUPPORTED = ['parents', 'exclude', 'device'];

/** @throws SkeinError `bad-dockerfile`, `not-implemented` */
export function checkInstruction({ keyword, flags, line }: Instruction): void {
  const known = FLAGS.get(keyword);
  if (known === undefined) {
    throw badDockerfile(line, `unknown instruction: ${keyword}`);
  }
  const name = flags.find((flag) => !known.includes(flag.name))?.name;
  if (name !== undefined) {
    const offered = known.map((one) => `--${one}`).join(', ') || 'no flags';
    throw UNSUPPORTED.includes(name)
      ? unsupported(line, `${keyword} --${name}`)
      : badDockerfile(line, `unknown flag: --${name}: ${keyword} takes ${offered}`);
  }
}

/** These reach a step without an ARG, and change no image. */
export function isProxyArgument(name: string): boolean {
  return /^(?:https?|ftp|no|all)_proxy$/i.test(name);
}

export function unusedArguments(
  { instructions, escapeSign }: ParsedFile,
  given: Variables,
): readonly string[] {
  const words = instructions.flatMap(({ keyword, text }) =>
    keyword === 'ARG' ? splitWords(text, escapeSign) : [],
  );
  const named = new Set(words.map((word) => word.split('=')[0]));
  return [...given.keys()].filter((name) => !named.has(name) && !isProxyArgument(name)).sort();
}
