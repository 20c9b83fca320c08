// COPY and ADD as a Dockerfile writes them: sources, destination, owner and mode. Pure.
import { isMode } from './mode.ts';
import { badDockerfile, type Instruction, readSwitch, withoutHeredocs } from './parse.ts';
import type { StageState } from './stage_state.ts';
import { expandPaths, expandWord } from './words.ts';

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
  /** Patterns of paths below each source. */
  readonly excluded: readonly string[];
  readonly keepsParents: boolean;
  /** Undefined: ADD unpacks archives of the context, and no downloads. */
  readonly unpacks: boolean | undefined;
}

export function isUrl(text: string): boolean {
  return /^https?:\/\//i.test(text);
}

/** @throws SkeinError `bad-dockerfile` */
export function readCopy(instruction: Instruction, state: StageState): Copy {
  const { keyword, text, flags, heredocs, line } = instruction;
  const values = (name: string): readonly string[] =>
    flags.filter((one) => one.name === name).map(({ value }) => expandWord(value, state));
  const flag = (name: string): string | undefined => values(name)[0];
  const paths = expandPaths(heredocs.length === 0 ? text : withoutHeredocs(text), state);
  const [to, sources, mode] = [paths.at(-1), paths.slice(0, -1), flag('chmod') || undefined];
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
    from: flag('from') || undefined,
    owner: flag('chown') || undefined,
    checksum: flag('checksum') || undefined,
    excluded: values('exclude'),
    keepsParents: readSwitch('parents', flag('parents'), line) ?? false,
    texts: heredocs.map(({ name, text: body, isExpanded }) => ({
      name,
      text: isExpanded
        ? expandWord(body, { escapeSign: '\\', variables: state.variables, keepsQuotes: true })
        : body,
    })),
    to: state.inWorkingDir(to) + (/(?:^|\/)\.{0,2}$/.test(to) ? '/' : ''),
    keepsGitFolder: readSwitch('keep-git-dir', flag('keep-git-dir'), line) ?? false,
    unpacks: keyword === 'ADD' && readSwitch('unpack', flag('unpack'), line),
  };
}
