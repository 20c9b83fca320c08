// COPY and ADD as a Dockerfile writes them: sources, destination, owner and mode. Pure.
import { isMode } from './mode.ts';
import { badDockerfile, type Instruction, isHeredoc, readSwitch } from './parse.ts';
import { inWorkingDir, type StageState, variablesOf } from './stage_state.ts';
import { expandWord, expandWords, jsonWords, splitWords, type WordOptions } from './words.ts';

export interface Copy {
  readonly keyword: string;
  /** A stage or image. Undefined: the context. */
  readonly from: string | undefined;
  /** Patterns, and for ADD addresses. */
  readonly sources: readonly string[];
  readonly texts: readonly { readonly name: string; readonly text: string }[];
  /** Absolute. With a slash at the end: a directory. */
  readonly to: string;
  readonly owner: string | undefined;
  readonly mode: string | undefined;
  /** The digest of a download, or the commit of a repository. */
  readonly checksum: string | undefined;
  readonly keepsGitFolder: boolean;
  /** Undefined: ADD unpacks archives of the context, and no downloads. */
  readonly unpacks: boolean | undefined;
}

export function isUrl(text: string): boolean {
  return /^https?:\/\//i.test(text);
}

/** @throws SkeinError `bad-dockerfile` */
export function readCopy(instruction: Instruction, state: StageState, escapeSign: string): Copy {
  const { keyword, text, flags, heredocs, line } = instruction;
  const options = { escapeSign, variables: variablesOf(state) };
  const flag = (name: string): string | undefined => {
    const found = flags.find((one) => one.name === name);
    return found && expandWord(found.value, options);
  };
  const paths =
    jsonWords(text)?.map((word) => expandText(word, options)) ??
    splitWords(text, escapeSign).flatMap((word) => (isHeredoc(word) ? [] : expandWords(word, options)));
  const [to, sources, mode] = [paths.at(-1), paths.slice(0, -1), flag('chmod')];
  if (to === undefined || sources.length + heredocs.length === 0) {
    throw badDockerfile(line, `${keyword} requires at least two arguments`);
  }
  if (mode !== undefined && !isMode(mode)) {
    throw badDockerfile(line, `invalid chmod parameter: '${mode}': write for example 644 or u+x`);
  }
  if (keyword === 'COPY' && sources.some(isUrl)) {
    throw badDockerfile(line, "source can't be a URL for COPY: use ADD");
  }
  return {
    keyword,
    sources,
    mode,
    from: flag('from'),
    owner: flag('chown') || undefined,
    checksum: flag('checksum'),
    texts: heredocs.map(({ name, text: body, isExpanded }) => ({
      name,
      text: isExpanded ? expandText(body, options) : body,
    })),
    to: inWorkingDir(state, to) + (/(?:^|\/)\.{0,2}$/.test(to) ? '/' : ''),
    keepsGitFolder: readSwitch('keep-git-dir', flag('keep-git-dir'), line) ?? false,
    unpacks: keyword === 'ADD' && readSwitch('unpack', flag('unpack'), line),
  };
}

/** Expands variables where quotes are plain text. */
function expandText(text: string, options: WordOptions): string {
  return text.replace(/\\\$|\$(?:\{(?:[^{}]|\{[^{}]*\})*\}|[A-Za-z_]\w*)/g, (found) =>
    found === '\\$' ? '$' : expandWord(found, options),
  );
}
