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

/** Each value with too little indentation costs a further parse. This much takes a few seconds. */
const REPARSE_MAX_CHARACTERS = 4_000_000;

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
    const mended = start === undefined || parsed > REPARSE_MAX_CHARACTERS ? text : indentValue(text, start);
    if (mended === text) {
      throw new ComposeError(
        { file: file.name, line: lineOf(start ?? error.pos[0]), key: '' },
        `invalid YAML: ${ADVICE[error.code] ?? 'check the indentation and the quotes'}`,
      );
    }
    text = mended;
  }
}

/** Compose lets a comment touch a closing quote or bracket. */
function isMistake({ message }: YAMLError): boolean {
  return !message.startsWith('Comments must be separated');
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
