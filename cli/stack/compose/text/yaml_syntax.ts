// Parses YAML with the package `yaml`, and takes what Compose takes beyond the standard. The package's own messages are not
// shown, because some quote the file.
import {
  CST,
  type Document,
  type ErrorCode,
  isCollection,
  isScalar,
  Lexer,
  LineCounter,
  parseAllDocuments,
  visit,
  type YAMLError,
} from 'yaml';
import { ComposeError } from '../errors.ts';
import type { TextFile } from './env_file.ts';

/** Each value that breaks the standard costs a further parse. This much takes a few seconds. */
const REPARSE_MAX_CHARACTERS = 1_000_000;
/** The parser needs a KiB for each word or sign. A large service has 300. */
const TOKENS_MAX = 400_000;

export const NO_BREAK_SPACES = 'this line has no-break spaces, as in text from a web page. Type them again';
const INDENT_OR_COLON =
  'check the indentation here and in the next line, and put a value with ": " in quotes';
const ADVICE: Partial<Record<ErrorCode, string>> = {
  BAD_DQ_ESCAPE: 'unknown escape in double quotes. Write \\\\ for a backslash, or use single quotes',
  BAD_INDENT: 'the indentation is wrong, or a bracket is not closed',
  BAD_SCALAR_START: 'a value that begins with this character needs quotes',
  BLOCK_AS_IMPLICIT_KEY: INDENT_OR_COLON,
  MISSING_CHAR: 'a closing quote, a bracket, a comma, "- " or ": " is missing',
  MULTILINE_IMPLICIT_KEY: 'a key needs ": " after it, and the indentation of its neighbours',
  RESOURCE_EXHAUSTION: 'it is nested too deeply',
  TAB_AS_INDENT: 'indent with spaces, not with tabs',
};

export interface Syntax {
  readonly documents: readonly Document.Parsed[];
  lineOf(offset: number): number;
}

export function parseSyntax(file: TextFile): Syntax {
  checkTokens(file);
  // The package makes an Error for each mistake. In a file that is no YAML, their stacks would take most of the time.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return parseLeniently(file);
  } catch (error) {
    // The package's parser overflows the stack at some thousand levels.
    throw error instanceof RangeError
      ? new ComposeError(undefined, `${file.name} is nested too deeply`)
      : error;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function checkTokens({ name, text }: TextFile): void {
  if (text.length <= TOKENS_MAX) {
    return;
  }
  let count = 0;
  for (const token of new Lexer().lex(text)) {
    count += Number(token !== CST.SCALAR && !/^ *$/.test(token));
    if (count > TOKENS_MAX) {
      const limit = TOKENS_MAX.toLocaleString('en-US');
      throw new ComposeError(
        undefined,
        `${name} goes beyond the limit of ${limit} words and signs. Split it with "include:"`,
      );
    }
  }
}

function parseLeniently(file: TextFile): Syntax {
  let { text } = file;
  for (let parsed = 0; ; parsed += text.length) {
    const lineCounter = new LineCounter();
    const lineOf = (offset: number) => lineCounter.linePos(offset).line;
    // The package's check for repeated keys takes quadratic time.
    const documents = parseAllDocuments(text, {
      schema: 'failsafe',
      uniqueKeys: false,
      prettyErrors: false,
      lineCounter,
    });
    const faulty = documents.find(({ errors }) => errors.some(isMistake));
    const error = faulty?.errors.find(isMistake);
    if (faulty === undefined || error === undefined) {
      return { documents, lineOf };
    }
    const mayBeCut = error.code === 'BAD_INDENT' || error.code === 'MISSING_CHAR';
    const start = mayBeCut ? startOfCutValue(faulty, error.pos[0]) : undefined;
    const mended = start === undefined ? withPlainApostrophe(text, error) : indentValue(text, start);
    if (mended === text || parsed > REPARSE_MAX_CHARACTERS) {
      const line = lineOf(start ?? error.pos[0]);
      const advice = adviceFor(error, text.split('\n')[line - 1] ?? '');
      throw new ComposeError({ file: file.name, line, key: '' }, `invalid YAML: ${advice}`);
    }
    text = mended;
  }
}

function adviceFor({ code }: YAMLError, line: string): string {
  if (line.includes('\u00a0')) {
    return NO_BREAK_SPACES;
  }
  if (line.startsWith('```')) {
    return 'remove the lines with ```, which belong to Markdown';
  }
  return ADVICE[code] ?? 'check the indentation and the quotes';
}

/** Compose lets a comment touch a closing quote or bracket. */
function isMistake({ message }: YAMLError): boolean {
  return !message.startsWith('Comments must be separated');
}

/** Compose takes an escaped apostrophe in double quotes. */
function withPlainApostrophe(text: string, { code, pos: [at] }: YAMLError): string {
  return code === 'BAD_DQ_ESCAPE' && text.startsWith("\\'", at)
    ? text.slice(0, at) + text.slice(at + 1)
    : text;
}

/** Where the value in quotes or brackets begins that reaches the offset. */
function startOfCutValue(document: Document.Parsed, offset: number): number | undefined {
  let start: number | undefined;
  visit(document, {
    Value(_key, node) {
      const isEnclosed = isCollection(node) ? node.flow : isScalar(node) && node.type?.startsWith('QUOTE');
      if (!isEnclosed || !node.range || offset < node.range[0] || offset > node.range[2]) {
        return undefined;
      }
      start = node.range[0];
      return visit.BREAK;
    },
  });
  return start;
}

/** Compose takes any indentation inside quotes and brackets. It has no meaning there, so this adds what the standard wants. */
function indentValue(text: string, start: number): string {
  const end = start + enclosedLength(text.slice(start));
  const column = start - text.lastIndexOf('\n', start);
  const value = text.slice(start, end);
  const endsItsLine = /^[ \t]*(?:#|\n|$)/.test(text.slice(end));
  if (!endsItsLine || column * value.split('\n').length > REPARSE_MAX_CHARACTERS) {
    return text;
  }
  return text.slice(0, start) + value.replace(/\n[ \t]*/g, `\n${' '.repeat(column)}`) + text.slice(end);
}

/** The length of the value in quotes or brackets with which the text begins. 0 if a bracket stays open. */
function enclosedLength(text: string): number {
  let length = 0;
  let open = 0;
  for (const token of new Lexer().lex(text)) {
    if (token === CST.DOCUMENT || token === CST.SCALAR || token === CST.FLOW_END) {
      continue;
    }
    length += token.length;
    open += Number(token === '[' || token === '{') - Number(token === ']' || token === '}');
    if (open === 0) {
      return length;
    }
  }
  return 0;
}
