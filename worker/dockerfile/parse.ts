// Splits a Dockerfile into its instructions: directives, comments, continued lines, flags and here-documents. Pure. What an
// instruction means is not known here.
import { SkeinError } from '../../shared/errors.ts';
import { typedLines } from '../../shared/formats/typed_text.ts';
import { splitWords } from './words.ts';

export interface Heredoc {
  readonly name: string;
  readonly text: string;
  /** False for a quoted name: variables in the text stay as they are. */
  readonly isExpanded: boolean;
}

export interface Instruction {
  /** In capitals: `RUN`. */
  readonly keyword: string;
  /** All behind the flags; continued lines are joined. */
  readonly text: string;
  /** `--name=value` and `--name`, in order. */
  readonly flags: readonly { readonly name: string; readonly value: string }[];
  readonly heredocs: readonly Heredoc[];
  /** As written, for the output of a build. */
  readonly original: string;
  /** From 1. */
  readonly line: number;
}

export interface ParsedFile {
  /** The character that escapes, and continues lines: `\` or a backtick. */
  readonly escapeSign: string;
  readonly instructions: readonly Instruction[];
}

/** Docker reads no longer ones. */
const FILE_MAX_BYTES = 1024 * 1024;
const DIRECTIVE = /^#\s*(syntax|escape|check)\s*=\s*(\S.*)$/i;
const COMMENT = /^\s*#/;
/** Only these take here-documents. */
const WITH_HEREDOCS = /^\s*(?:ONBUILD\s+)?(?:ADD|COPY|RUN)\s/i;
const HEREDOC = /^\d*<<(-?)[ \t]*((?:"[^"]+"|'[^']+'|[^\s"'<>|;&])+)(?=$|[>|;&])/;
const MAY_BE_EMPTY = ['CMD', 'ENTRYPOINT', 'RUN'];

/** Whether the text is `<<NAME` and nothing else. */
export function isHeredoc(text: string): boolean {
  return HEREDOC.exec(text)?.[0] === text;
}

/** The text without its words `<<NAME`. */
export function withoutHeredocs(text: string): string {
  return shellWords(text)
    .filter((word) => !isHeredoc(word))
    .join(' ');
}

/** The text with its here-documents, for another reader. */
export function withHeredocs({ text, heredocs }: Pick<Instruction, 'text' | 'heredocs'>): string {
  return [text, ...heredocs.map(({ name, text: body }) => `${body}${name}`)].join('\n');
}

/** `--link`, `--link=false`. Undefined if it is not given. */
export function readSwitch(name: string, value: string | undefined, line: number): boolean | undefined {
  if (value !== undefined && !/^(?:|t|true|f|false|0|1)$/i.test(value)) {
    throw badDockerfile(line, `invalid value '${value}' of ${name}: it is true or false`);
  }
  return value === undefined ? undefined : !/^[f0]/i.test(value);
}

export function unsupported(line: number, what: string): SkeinError {
  return new SkeinError('not-implemented', 'not-implemented', `not implemented: ${what} (line ${line})`);
}

export function badDockerfile(line: number, problem: string): SkeinError {
  return new SkeinError('invalid', 'bad-dockerfile', `dockerfile parse error on line ${line}: ${problem}`);
}

/** @throws SkeinError `bad-dockerfile` */
export function parseDockerfile(text: string): ParsedFile {
  if (Buffer.byteLength(text) > FILE_MAX_BYTES) {
    throw badDockerfile(1, `the file has more than ${FILE_MAX_BYTES} bytes`);
  }
  const lines = typedLines(text.replace(/^\uFEFF/, ''));
  const escapeSign = readEscape(lines);
  const instructions: Instruction[] = [];
  for (let at = 0; at < lines.length;) {
    const line = lines[at] ?? '';
    if (line.trim() === '' || COMMENT.test(line)) {
      at += 1;
      continue;
    }
    const first = at;
    const joined = joinLines(lines, at, escapeSign);
    at = joined.next;
    const [, keyword = '', rest = ''] = /^\s*(\S+)\s*([\s\S]*)$/.exec(joined.text) ?? [];
    const name = keyword.toUpperCase();
    const heredocs: Heredoc[] = [];
    if (WITH_HEREDOCS.test(joined.text)) {
      for (const [, dash, written = ''] of heredocsIn(joined.text)) {
        const end = written.replace(/"([^"]+)"|'([^']+)'|\\(.)/g, '$1$2$3');
        const body = readHeredoc(lines, at, end, dash === '-');
        if (body === undefined) {
          throw badDockerfile(
            first + 1,
            `the here-document ${end} does not end: its last line is ${end} alone, without spaces`,
          );
        }
        heredocs.push({ name: end, text: body.text, isExpanded: !/['"]/.test(written) });
        at = body.next;
      }
    }
    const { flags, text: content } = readFlags(rest.trimEnd(), escapeSign);
    if (content === '' && !MAY_BE_EMPTY.includes(name)) {
      throw badDockerfile(first + 1, `${name} requires at least one argument`);
    }
    instructions.push({
      keyword: name,
      text: content,
      flags,
      heredocs,
      line: first + 1,
      original: `${name} ${rest.trimEnd()}`,
    });
  }
  return { escapeSign, instructions };
}

/** `<<` in quotes and in `$((1 << n))` begins no here-document. */
function heredocsIn(text: string): readonly RegExpExecArray[] {
  const words = shellWords(text.replace(/\(\(.{0,200}?\)\)/g, ''));
  return words.map((word) => HEREDOC.exec(word)).filter((found) => found !== null);
}

/** `<< NAME` is one word. */
function shellWords(text: string): readonly string[] {
  return splitWords(text.replace(/((?:^|\s)<<-?)[ \t]+/g, '$1'), '\\');
}

/** The image that `# syntax=` names. */
export function frontendOf(text: string): string | undefined {
  return readDirective(typedLines(text), 'syntax')?.value;
}

function readEscape(lines: readonly string[]): string {
  const { value = '\\', line = 1 } = readDirective(lines, 'escape') ?? {};
  if (value !== '\\' && value !== '`') {
    throw badDockerfile(line, `invalid escape '${value}': it is \\ or \``);
  }
  return value;
}

/** Directives stand before all else. An unknown one is a comment. */
function readDirective(lines: readonly string[], wanted: string) {
  for (const [at, line] of lines.entries()) {
    const [, name, value = ''] = DIRECTIVE.exec(line.trim()) ?? [];
    if (name === undefined) {
      break;
    }
    if (name.toLowerCase() === wanted) {
      return { value, line: at + 1 };
    }
  }
  return undefined;
}

/** Comments and empty lines within continued lines are left out. */
function joinLines(
  lines: readonly string[],
  first: number,
  escapeSign: string,
): { readonly text: string; readonly next: number } {
  let text = '';
  let at = first;
  while (at < lines.length) {
    const line = lines[at] ?? '';
    at += 1;
    if (at - 1 > first && (line.trim() === '' || COMMENT.test(line))) {
      continue;
    }
    const trimmed = line.trimEnd();
    const isContinued = trimmed.endsWith(escapeSign) && !trimmed.endsWith(escapeSign + escapeSign);
    if (!isContinued) {
      return { text: text + line, next: at };
    }
    text += trimmed.slice(0, -1);
  }
  return { text, next: at };
}

function readHeredoc(
  lines: readonly string[],
  first: number,
  end: string,
  stripsTabs: boolean,
): { readonly text: string; readonly next: number } | undefined {
  let text = '';
  for (let at = first; at < lines.length; at += 1) {
    const line = lines[at] ?? '';
    const own = stripsTabs ? line.replace(/^\t+/, '') : line;
    if (own === end) {
      return { text, next: at + 1 };
    }
    text += `${own}\n`;
  }
  return undefined;
}

/** `--chown=1:2 --link a b`: quotes and the escape character protect spaces. */
function readFlags(
  text: string,
  escapeSign: string,
): { readonly flags: Instruction['flags']; readonly text: string } {
  const flags: { readonly name: string; readonly value: string }[] = [];
  let rest = text;
  while (/^--[a-z]/.test(rest)) {
    let word = '';
    let quote = '';
    let at = 0;
    for (; at < rest.length; at += 1) {
      const character = rest[at] ?? '';
      if (character === escapeSign && quote !== "'") {
        at += 1;
        word += rest[at] ?? '';
      } else if (quote !== '') {
        quote = character === quote ? '' : quote;
        word += quote === '' ? '' : character;
      } else if (character === '"' || character === "'") {
        quote = character;
      } else if (/\s/.test(character)) {
        break;
      } else {
        word += character;
      }
    }
    const [, name = '', value = ''] = /^--([^=]*)=?([\s\S]*)$/.exec(word) ?? [];
    flags.push({ name, value });
    rest = rest.slice(at).trimStart();
  }
  return { flags, text: rest.replace(/^--\s+/, '') };
}
