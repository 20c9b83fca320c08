// Words of a Dockerfile: quotes, escapes and variables as Docker reads them, which is a part of what a shell does. Pure.
import { RE2JS } from 're2js';
import { SkeinError } from '../../shared/errors.ts';

export type Variables = ReadonlyMap<string, string>;

/** `${a:-${b:-…}}` */
const DEPTH_MAX = 20;
/** An error repeats this much of a text. */
const SHOWN_MAX_LENGTH = 300;
/** What the variables in one text may hold together. The kernel passes no longer argument to a program. */
const EXPANDED_MAX_LENGTH = 128 * 1024;
/** `${a%pattern}` may compare each character of the value with each of the pattern. */
const COMPARISONS_MAX = 1e7;

const NAME = /\d+|[@*#?!$-]|[\p{L}\p{Nd}_]+/uy;
const OPERATOR = /\}|:?[-+?]|##?|%%?|\/\/?/y;

export interface WordOptions {
  readonly escapeSign: string;
  readonly variables: Variables;
  /** Quotes are plain text, as in a here-document. */
  readonly keepsQuotes?: boolean;
}

/** One word: spaces outside quotes belong to it. @throws SkeinError `bad-substitution` */
export function expandWord(text: string, options: WordOptions): string {
  return textOf(new Reader(text, options).read());
}

/** Words apart by spaces outside quotes. What a variable holds is taken apart too, unless it stands in quotes. */
export function expandWords(text: string, options: WordOptions): readonly string[] {
  const words: string[] = [];
  let current: string | undefined;
  for (const piece of new Reader(text, options).read()) {
    if (piece.isSpace) {
      if (current !== undefined) {
        words.push(current);
      }
      current = undefined;
    } else {
      current = (current ?? '') + piece.text;
    }
  }
  return current === undefined ? words : [...words, current];
}

/** Words as they stand, quotes and variables included: `A="b c" D=e`. */
export function splitWords(text: string, escapeSign: string): readonly string[] {
  const words: string[] = [];
  let word = '';
  let quote = '';
  for (let at = 0; at < text.length; at += 1) {
    const character = text[at] ?? '';
    if (character === escapeSign && quote !== "'" && at + 1 < text.length) {
      word += character + (text[at + 1] ?? '');
      at += 1;
    } else if (quote === '' && /\s/.test(character)) {
      if (word !== '') {
        words.push(word);
      }
      word = '';
    } else {
      if (quote === '' && (character === '"' || character === "'")) {
        quote = character;
      } else if (character === quote) {
        quote = '';
      }
      word += character;
    }
  }
  return word === '' ? words : [...words, word];
}

/** `["a", "b"]`; undefined for anything else, which is plain text then. */
export function jsonWords(text: string): readonly string[] | undefined {
  if (!text.trimStart().startsWith('[')) {
    return undefined;
  }
  try {
    const parsed: unknown = JSON.parse(text);
    return Array.isArray(parsed) && parsed.every((item) => typeof item === 'string') ? parsed : undefined;
  } catch {
    return undefined;
  }
}

/** The paths of COPY and VOLUME, as a JSON list or apart by spaces. What a variable holds stays one path. */
export function expandPaths(text: string, options: WordOptions): readonly string[] {
  // In a JSON list, a quote without a partner is a part of the name.
  const hasLoneQuote = (path: string): boolean => /['"]/.test(path.replace(/\\.|'[^']*'|"[^"]*"/g, ''));
  return (
    jsonWords(text)?.map((path) => expandWord(path, { ...options, keepsQuotes: hasLoneQuote(path) })) ??
    splitWords(text, options.escapeSign).map((path) => expandWord(path, options))
  );
}

interface Piece {
  readonly text: string;
  /** It stands between words. */
  readonly isSpace: boolean;
}

class Reader {
  private readonly text: string;
  private readonly options: WordOptions;
  private depth = 0;
  private at = 0;
  private expanded = 0;

  constructor(text: string, options: WordOptions) {
    this.text = text;
    this.options = options;
  }

  /**
   * @param ends the characters before which it stops
   * @param keepsEscapes for patterns, which have escapes of their own
   */
  read(ends = '', keepsEscapes = false): readonly Piece[] {
    const { escapeSign, keepsQuotes = false } = this.options;
    const pieces: Piece[] = [];
    while (this.at < this.text.length) {
      const character = this.text[this.at] ?? '';
      if (ends.includes(character)) {
        break;
      }
      if (character === "'" && !keepsQuotes) {
        pieces.push(word(this.single()));
      } else if (character === '"' && !keepsQuotes) {
        pieces.push(word(this.double()));
      } else if (character === escapeSign) {
        pieces.push(word(this.text.slice(keepsEscapes ? this.at : this.at + 1, this.at + 2)));
        this.at += 2;
      } else if (character === '$') {
        // What it holds may be several words.
        pieces.push(...piecesOf(this.variable()));
      } else if (/\s/.test(character)) {
        this.at += 1;
        pieces.push({ text: character, isSpace: true });
      } else {
        this.at += 1;
        pieces.push(word(character));
      }
    }
    return pieces;
  }

  private single(): string {
    const end = this.text.indexOf("'", this.at + 1);
    if (end < 0) {
      throw badSubstitution(this.text, 'a single quote is not closed');
    }
    const inner = this.text.slice(this.at + 1, end);
    this.at = end + 1;
    return inner;
  }

  private double(): string {
    let inner = '';
    this.at += 1;
    while (this.at < this.text.length) {
      const character = this.text[this.at] ?? '';
      if (character === '"') {
        this.at += 1;
        return inner;
      }
      if (character === '$') {
        inner += this.variable();
      } else if (character === this.options.escapeSign) {
        const next = this.text[this.at + 1] ?? '';
        inner += ['"', '$', this.options.escapeSign].includes(next) ? next : character + next;
        this.at += 2;
      } else {
        inner += character;
        this.at += 1;
      }
    }
    throw badSubstitution(this.text, 'a double quote is not closed');
  }

  private variable(): string {
    const value = this.nextValue();
    this.expanded += value.length;
    if (this.expanded > EXPANDED_MAX_LENGTH) {
      throw badSubstitution(this.text, `its variables hold more than ${EXPANDED_MAX_LENGTH} characters`);
    }
    return value;
  }

  private take(form: RegExp): string | undefined {
    form.lastIndex = this.at;
    const found = form.exec(this.text)?.[0];
    this.at += found?.length ?? 0;
    return found;
  }

  private nextValue(): string {
    this.at += 1;
    const hasBrace = this.take(/\{/y) !== undefined;
    const name = this.take(NAME);
    if (!hasBrace) {
      return name === undefined ? '$' : (this.options.variables.get(name) ?? '');
    }
    const operator = this.take(OPERATOR);
    if (name === undefined || operator === undefined) {
      throw badSubstitution(this.text, 'a brace needs a name, and then one of } :- :+ :? # % /');
    }
    return this.substitute(name, operator);
  }

  /** Reads up to and over one of the ends. */
  private operand(ends: string, keepsEscapes = false): string {
    this.depth += 1;
    if (this.depth > DEPTH_MAX) {
      throw badSubstitution(this.text, 'it is nested too deeply');
    }
    const operand = textOf(this.read(ends, keepsEscapes));
    if (this.at >= this.text.length) {
      throw badSubstitution(this.text, 'a brace is not closed');
    }
    this.depth -= 1;
    this.at += 1;
    return operand;
  }

  private substitute(name: string, operator: string): string {
    const { variables } = this.options;
    const value = variables.get(name) ?? '';
    if (operator === '}') {
      return value;
    }
    if (operator.startsWith('/')) {
      const pattern = this.operand('/}', true);
      return cut(value, operator, pattern, this.text[this.at - 1] === '/' ? this.operand('}', true) : '');
    }
    if (/[#%]/.test(operator)) {
      return cut(value, operator, this.operand('}', true), '');
    }
    const other = this.operand('}');
    const isThere = operator.startsWith(':') ? value !== '' : variables.has(name);
    if (operator.endsWith('+')) {
      return isThere ? other : '';
    }
    if (operator.endsWith('?') && !isThere) {
      throw badSubstitution(this.text, `${name}: ${other || 'is not allowed to be unset'}`);
    }
    return isThere ? value : other;
  }
}

function word(text: string): Piece {
  return { text, isSpace: false };
}

function piecesOf(value: string): readonly Piece[] {
  return value
    .split(/(\s+)/)
    .filter((part) => part !== '')
    .map((text) => ({ text, isSpace: /^\s/.test(text) }));
}

function textOf(pieces: readonly Piece[]): string {
  return pieces.map(({ text }) => text).join('');
}

/** `#` and `%` cut the beginning and the end, doubled the longest; `/` replaces. Patterns have `*` and `?`. */
function cut(value: string, operator: string, word: string, by: string): string {
  if (value.length * (word.length + by.length) > COMPARISONS_MAX) {
    throw badSubstitution(word, 'the pattern is too long for so long a value');
  }
  const search = (expression: string) => RE2JS.compile(expression, RE2JS.DOTALL).matcher(value);
  if (operator.startsWith('/')) {
    const found = search(patternText(word, true));
    return operator === '//' ? found.replaceAll(() => by) : found.replaceFirst(() => by);
  }
  const isLongest = operator.length === 2;
  const pattern = patternText(word, isLongest);
  return operator.startsWith('#')
    ? search(`^${pattern}`).replaceFirst('')
    : search(`^(${isLongest ? '.*?' : '.*'})${pattern}$`).replaceFirst('$1');
}

function patternText(pattern: string, isGreedy: boolean): string {
  return (pattern.match(/\\?./gsu) ?? [])
    .map((character) => {
      switch (character) {
        case '*':
          return isGreedy ? '.*' : '.*?';
        case '?':
          return '.';
        default:
          return RE2JS.quote(character.replace(/^\\(?=.)/s, ''));
      }
    })
    .join('');
}

function badSubstitution(text: string, problem: string): SkeinError {
  return new SkeinError(
    'invalid',
    'bad-substitution',
    `failed to process "${shortened(text)}": ${shortened(problem)}`,
  );
}

function shortened(text: string): string {
  return text.length > SHOWN_MAX_LENGTH ? `${text.slice(0, SHOWN_MAX_LENGTH)}…` : text;
}
