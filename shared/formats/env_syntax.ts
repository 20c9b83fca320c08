// The syntax of a `.env` file, as Compose reads it: names, quotes, escapes and comments. It expands no variable. npm's dotenv
// has other rules, and would change passwords. Pure.

export const BAD_NAME = 'a line must look like NAME=value, without spaces in the name';

const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  $: '$$',
  '"': '"',
  '\\': '\\',
};

export interface EnvValue {
  /** Empty without quotes. */
  readonly quote: string;
  /** Outside single quotes it may have variables, and `$$` for a dollar sign. */
  readonly text: string;
}

/** A mistake is the last entry. It quotes nothing of the file. */
export interface EnvEntry {
  readonly line: number;
  /** Empty if the mistake is in the name. */
  readonly name: string;
  /** Absent for a bare name. */
  readonly value?: EnvValue;
  readonly mistake?: string;
}

class Cursor {
  private readonly text: string;
  private at = 0;
  line = 1;

  constructor(text: string) {
    this.text = text;
  }

  get isAtEnd(): boolean {
    return this.at >= this.text.length;
  }

  /** Passes what a sticky pattern matches here, and returns it. */
  take(pattern: RegExp): string {
    pattern.lastIndex = this.at;
    const taken = pattern.exec(this.text)?.[0] ?? '';
    this.at += taken.length;
    this.line += taken.split('\n').length - 1;
    return taken;
  }
}

export function* envEntries(text: string): Generator<EnvEntry, void, undefined> {
  const cursor = new Cursor(text);
  while (!cursor.isAtEnd) {
    if (cursor.take(/\s+|#[^\n]*/y) !== '') {
      continue;
    }
    const { line } = cursor;
    cursor.take(/export[ \t]+/y);
    const name = cursor.take(/[^=:\n]*/y).trimEnd();
    if (!/^[\p{L}\p{N}_.[\]-]+$/u.test(name)) {
      yield { line, name: '', mistake: BAD_NAME };
      return;
    }
    if (cursor.take(/[=:][^\S\n]*/y) === '') {
      yield { line, name };
      continue;
    }
    const quote = cursor.take(/["']/y);
    const value = quote === '' ? plainText(cursor) : quotedText(cursor, quote);
    if (value === undefined) {
      yield { line, name, mistake: `the closing ${quote} is missing` };
      return;
    }
    yield { line, name, value: { quote, text: value } };
  }
}

function plainText(cursor: Cursor): string {
  const [value = ''] = cursor.take(/[^\n]*/y).split(' #', 1);
  return value.trimEnd();
}

/** Undefined if the quote is never closed. */
function quotedText(cursor: Cursor, quote: string): string | undefined {
  let value = '';
  for (;;) {
    const part = cursor.take(/[^"'\\]+|\\0[0-3][0-7]{2}|\\.|["']/sy);
    if (part === '') {
      return undefined;
    }
    if (part === quote) {
      return value;
    }
    value += part.startsWith('\\') ? unescaped(part.slice(1), quote) : part;
  }
}

function unescaped(code: string, quote: string): string {
  if (quote === "'") {
    return code === quote ? quote : `\\${code}`;
  }
  return code.length > 1 ? String.fromCharCode(Number.parseInt(code, 8)) : (ESCAPES[code] ?? `\\${code}`);
}
