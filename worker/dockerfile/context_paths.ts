// Which paths of a context the instructions read, so that a client sends no others. Pure.
import { posix } from 'node:path';
import { isGitAddress } from '../../shared/file_tree/git_checkout.ts';
import { isUrl } from './copy.ts';
import { type Instruction, withoutHeredocs } from './parse.ts';
import { expandPaths } from './words.ts';

/** The sources of COPY, ADD and bind mounts in the main context, as far as no variable decides them. */
export function plainSources(
  { keyword, text, flags, heredocs }: Instruction,
  escapeSign: string,
): readonly string[] {
  if (keyword === 'RUN') {
    return flags
      .filter(({ name, value }) => name === 'mount' && !/\$|(?:^|,)(?:from=|type=(?!bind))/i.test(value))
      .map(({ value }) => asPattern(/(?:^|,)(?:source|src)=([^,]*)/i.exec(value)?.[1] ?? ''));
  }
  if (!['COPY', 'ADD'].includes(keyword) || flags.some(({ name }) => name === 'from')) {
    return [];
  }
  // No Dockerfile has a zero byte, so it can mark the variables.
  const marked = (heredocs.length === 0 ? text : withoutHeredocs(text)).replaceAll(
    '$',
    text.startsWith('[') ? '\\u0000' : '\0',
  );
  return expandPaths(marked, { escapeSign, variables: new Map() })
    .slice(0, -1)
    .filter((path) => !path.includes('\0') && !isUrl(path) && !isGitAddress(path));
}

/** The pattern that names exactly this path. */
export function asPattern(path: string): string {
  return path.replace(/[*?[]/g, '\\$&');
}

/** What to ask a client for. Where it might read the pattern in another way, that is the folder above. Empty: all. */
export function askedPath(pattern: string): string {
  const parts = posix.resolve('/', pattern).slice(1).split('/');
  const odd = parts.findIndex((part) => /\*\*|[\\[]|^[!\s]|\s$/.test(part));
  return parts.slice(0, odd < 0 ? undefined : odd).join('/');
}
