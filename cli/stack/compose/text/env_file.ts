// Reads `.env`, `env_file` and `label_file` as Compose does: with quotes, comments and variables. npm's dotenv has other rules
// for all three, and would change passwords.
import { ComposeError, type Place } from '../errors.ts';
import type { Tally } from '../tally.ts';
import { interpolate, type Variables } from './interpolate.ts';

export interface TextFile {
  readonly name: string;
  readonly text: string;
}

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
const BAD_NAME = 'a line must look like NAME=value, without spaces in the name';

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

/** Adds the file's variables to `values`. A `$NAME` is looked up in `outer` first, and then in `values`. */
export function readEnvFile(
  file: TextFile,
  values: Map<string, string>,
  outer: Variables,
  tally: Tally,
): void {
  const around = { variables: (name: string) => outer(name) ?? values.get(name), tally };
  const cursor = new Cursor(file.text);
  while (!cursor.isAtEnd) {
    if (cursor.take(/\s+|#[^\n]*/y) !== '') {
      continue;
    }
    const line = { file: file.name, line: cursor.line, key: '' };
    tally.count(line, 1);
    cursor.take(/export[ \t]+/y);
    const name = cursor.take(/[^=:\n]*/y).trimEnd();
    if (!/^[\p{L}\p{N}_.[\]-]+$/u.test(name)) {
      throw new ComposeError(line, BAD_NAME);
    }
    const place = { ...line, key: name };
    const hasValue = cursor.take(/[=:][^\S\n]*/y) !== '';
    const value = hasValue
      ? readValue(cursor, place, (text) => interpolate(text, place, around))
      : outer(name);
    if (value !== undefined) {
      values.set(name, value);
    }
  }
}

function readValue(cursor: Cursor, place: Place, expand: (text: string) => string): string {
  const quote = cursor.take(/["']/y);
  if (quote === '') {
    const [value = ''] = cursor.take(/[^\n]*/y).split(' #', 1);
    return expand(value.trimEnd());
  }
  let value = '';
  for (;;) {
    const part = cursor.take(/[^"'\\]+|\\0[0-3][0-7]{2}|\\.|["']/sy);
    if (part === '') {
      throw new ComposeError(place, `the closing ${quote} is missing`);
    }
    if (part === quote) {
      return quote === '"' ? expand(value) : value;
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

/** For `format: raw`: all after the first `=` is the value. */
export function readRawEnvFile(
  file: TextFile,
  values: Map<string, string>,
  outer: Variables,
  tally: Tally,
): void {
  for (const [index, line] of file.text.split('\n').entries()) {
    if (/^\s*(?:#|$)/.test(line)) {
      continue;
    }
    const place = { file: file.name, line: index + 1, key: '' };
    tally.count(place, 1);
    const [, name, written] = /^([^\s=]+)(?:=(.*))?$/s.exec(line.trimStart()) ?? [];
    if (name === undefined) {
      throw new ComposeError(place, BAD_NAME);
    }
    const value = written ?? outer(name);
    if (value !== undefined) {
      values.set(name, value);
    }
  }
}
