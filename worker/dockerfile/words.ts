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

export interface WordOptions {
  readonly escapeSign: string;
  readonly variables: Variables;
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

interface Piece {
  readonly text: string;
  /** It stands between words. */
  readonly isSpace: boolean;
}

class Reader {
  private readonly text: string;
  private readonly options: WordOptions;
  private readonly depth: number;
  private at = 0;
  private expanded = 0;

  constructor(text: string, options: WordOptions, depth = 0) {
    if (depth > DEPTH_MAX) {
      throw badSubstitution(text, 'it is nested too deeply');
    }
    this.text = text;
    this.options = options;
    this.depth = depth;
  }

  read(): readonly Piece[] {
    const pieces: Piece[] = [];
    while (this.at < this.text.length) {
      const character = this.text[this.at] ?? '';
      if (character === "'") {
        pieces.push(word(this.single()));
      } else if (character === '"') {
        pieces.push(word(this.double()));
      } else if (character === this.options.escapeSign) {
        pieces.push(word(this.text[this.at + 1] ?? character));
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

  private nextValue(): string {
    const rest = this.text.slice(this.at + 1);
    const plain = /^(?:[A-Za-z_]\w*|\d|[@*#?!$-])/.exec(rest)?.[0];
    if (plain !== undefined) {
      this.at += 1 + plain.length;
      return this.options.variables.get(plain) ?? '';
    }
    if (!rest.startsWith('{')) {
      this.at += 1;
      return '$';
    }
    const end = closing(rest);
    if (end < 0) {
      throw badSubstitution(this.text, 'a brace is not closed');
    }
    this.at += end + 2;
    return this.substitute(rest.slice(1, end));
  }

  private substitute(inner: string): string {
    const [, name = '', operator = '', other = ''] =
      /^([A-Za-z_]\w*|\d+)(:?[-+?]|##?|%%?|\/\/?)?([\s\S]*)$/.exec(inner) ?? [];
    if (name === '' || (operator === '' && other !== '')) {
      throw badSubstitution(this.text, `'\${${inner}}' is not supported`);
    }
    const value = this.options.variables.get(name);
    const isThere = operator.startsWith(':') ? (value ?? '') !== '' : value !== undefined;
    const alternative = () => textOf(new Reader(other, this.options, this.depth + 1).read());
    switch (operator.replace(':', '')) {
      case '-':
        return isThere ? (value ?? '') : alternative();
      case '+':
        return isThere ? alternative() : '';
      case '?':
        if (!isThere) {
          throw badSubstitution(this.text, `${name}: ${alternative() || 'is not allowed to be unset'}`);
        }
        return value ?? '';
      case '':
        return value ?? '';
      default:
        return cut(value ?? '', operator, alternative());
    }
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

/** The brace that closes the first one. */
function closing(text: string): number {
  let depth = 0;
  for (let at = 0; at < text.length; at += 1) {
    const character = text[at];
    depth += character === '{' ? 1 : character === '}' ? -1 : 0;
    if (depth === 0) {
      return at;
    }
  }
  return -1;
}

/** `#` and `%` cut the beginning and the end, doubled the longest; `/` replaces. Patterns have `*` and `?`. */
function cut(value: string, operator: string, word: string): string {
  if (value.length * word.length > COMPARISONS_MAX) {
    throw badSubstitution(word, 'the pattern is too long for so long a value');
  }
  const search = (expression: string) => RE2JS.compile(expression, RE2JS.DOTALL).matcher(value);
  if (operator.startsWith('/')) {
    const [pattern = '', by = ''] = word.split(/(?<!\\)\/(.*)/s);
    const found = search(patternText(pattern, true));
    return operator === '//' ? found.replaceAll(() => by) : found.replaceFirst(() => by);
  }
  const isLongest = operator.length === 2;
  const pattern = patternText(word, isLongest);
  return operator.startsWith('#')
    ? search(`^${pattern}`).replaceFirst('')
    : search(`^(${isLongest ? '.*?' : '.*'})${pattern}$`).replaceFirst('$1');
}

function patternText(pattern: string, isGreedy: boolean): string {
  return [...pattern]
    .map((character) => {
      switch (character) {
        case '*':
          return isGreedy ? '.*' : '.*?';
        case '?':
          return '.';
        default:
          return RE2JS.quote(character);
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
