// Finds misspelt instructions and flags before the first step runs, and arguments that no ARG takes. Pure.
import { badDockerfile, type Instruction, type ParsedFile, unsupported } from './parse.ts';
import { splitWords, type Variables } from './words.ts';

const PLAIN = 'ARG CMD ENTRYPOINT ENV EXPOSE LABEL MAINTAINER ONBUILD SHELL STOPSIGNAL USER VOLUME WORKDIR';
const FLAGS: ReadonlyMap<string, readonly string[]> = new Map<string, readonly string[]>([
  ...PLAIN.split(' ').map((keyword) => [keyword, []] as const),
  ['FROM', ['platform']],
  ['RUN', ['mount', 'network', 'security']],
  ['COPY', ['from', 'chown', 'chmod', 'link', 'exclude', 'parents']],
  ['ADD', ['from', 'chown', 'chmod', 'link', 'exclude', 'checksum', 'keep-git-dir', 'unpack']],
  ['HEALTHCHECK', ['interval', 'timeout', 'start-period', 'start-interval', 'retries']],
]);
/** BuildKit has these. */
const UNSUPPORTED = ['device'];

/** Docker's own frontend in any version, also at a mirror. */
const DOCKER_FRONTEND = /(?:^|\/)dockerfile(?:-upstream)?(?:[:@\s][^/]*)?$/;

/** @throws SkeinError `not-implemented` */
export function checkFrontend(image: string | undefined): void {
  if (image !== undefined && !DOCKER_FRONTEND.test(image)) {
    throw unsupported(1, `the frontend ${image}: skein reads only the syntax of docker/dockerfile`);
  }
}

/** @throws SkeinError `bad-dockerfile` */
export function checkKeyword({ keyword, line }: Instruction): void {
  if (!FLAGS.has(keyword)) {
    throw badDockerfile(line, `unknown instruction: ${keyword}`);
  }
}

/** @throws SkeinError `bad-dockerfile`, `not-implemented` */
export function checkInstruction(instruction: Instruction): void {
  checkKeyword(instruction);
  const { keyword, flags, line } = instruction;
  const known = FLAGS.get(keyword) ?? [];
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
