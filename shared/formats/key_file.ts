// Reads a file of keys and passwords, which has the syntax of `.env`. A misread key shows only weeks later. So no variable is
// expanded, and a line that could mean two values is refused. If an earlier release took a value from it that may work,
// that value counts, with a doubt. No problem or doubt quotes the file. Pure.
import { envEntries, type EnvValue } from './env_syntax.ts';
import { typedLines } from './typed_text.ts';

export interface Key {
  readonly line: number;
  readonly name: string;
  readonly value: string;
  /** Why the line may mean another value. It continues a sentence about the line. */
  readonly doubt?: string;
}

export type KeyFile =
  | { readonly keys: readonly Key[]; readonly problem?: undefined }
  | { readonly keys?: undefined; readonly line: number; readonly problem: string };

export interface KeyRules {
  readonly names: RegExp;
  /** The value that releases before 1.3.0 took from the line, if any. That password may be in use. */
  readonly earlierValue: (line: string) => string | undefined;
}

type Reading = Omit<Key, 'line'> | { readonly problem: string };

const QUOTE_IT = "write NAME='value', and a comment after the closing quote";
const NO_KEY = 'is not NAME=value, or has an empty value';
const OPEN_QUOTE = 'lacks a closing quote, or goes on after it';
const NOT_EXPANDED = 'has a $, and no variable is expanded here';
const VARIABLE = /\$[{$A-Za-z_]/;
const BEGINNING = /^\s*(?:export\s+)?([^=:]*)[=:](.*)$/s;
const QUOTED_WITH_COMMENT = /^(["'])(?:(?!\1).)*\1\s+#/s;
const QUOTED = /^(["']).*\1$/s;

/** A problem continues a sentence about its line. */
export function readKeyFile(text: string, rules: KeyRules): KeyFile {
  const keys: Key[] = [];
  for (const [at, line] of typedLines(text).entries()) {
    if (/^\s*(?:#|$)/.test(line)) {
      continue;
    }
    const read = readLine(line.trim(), rules);
    if ('problem' in read) {
      return { line: at + 1, problem: read.problem };
    }
    keys.push({ line: at + 1, ...read });
  }
  return { keys };
}

function readLine(line: string, { names, earlierValue }: KeyRules): Reading {
  const [entry, ...rest] = envEntries(line);
  const [, , written = ''] = BEGINNING.exec(line) ?? [];
  if (entry === undefined || !names.test(entry.name) || line.includes('\0')) {
    return { problem: NO_KEY };
  }
  const { name } = entry;
  const value = rest.length === 0 ? entry.value : undefined;
  // Earlier releases took the quotes and the comment for a part of the key, which no provider accepts.
  const earlier = QUOTED_WITH_COMMENT.test(written) ? undefined : earlierValue(line);
  // A bare token in base64 ends with `=` or `==`.
  if (earlier === undefined && /^=?$/.test(value?.text ?? written)) {
    return { problem: NO_KEY };
  }
  if (value !== undefined) {
    return readValue(name, value, written, earlier);
  }
  // Such as 'a\' or "a"b", which `.env` cannot read at all.
  const isOneValue = QUOTED.test(written) && rest.every((other) => other.value === undefined);
  if (earlier !== undefined && isOneValue) {
    return { name, value: earlier };
  }
  // A generated password may begin with a quote. With a blank or a final semicolon, the line is meant for a shell.
  return earlier !== undefined && !/\s|;$/.test(written)
    ? { name, value: earlier, doubt: OPEN_QUOTE }
    : { problem: `${OPEN_QUOTE}: ${QUOTE_IT}` };
}

function readValue(
  name: string,
  { quote, text }: EnvValue,
  written: string,
  earlier: string | undefined,
): Reading {
  const refuse = (cause: string) => ({ problem: `${cause}: ${QUOTE_IT}` });
  if (quote === '' && /\s#/.test(earlier ?? (text.startsWith('#') ? written : text))) {
    return refuse('has a # that may begin a comment or belong to the value');
  }
  if (quote === '' && /^[“”„‘’].*[“”‘’]$/.test(text)) {
    return refuse('has the curly quotes of a word processor');
  }
  if (earlier === undefined) {
    return quote !== "'" && VARIABLE.test(text) ? refuse(NOT_EXPANDED) : { name, value: text };
  }
  if (earlier !== text) {
    // From ` "a"` or `"a"#note`, earlier releases took the quotes too, which no provider accepts.
    const tookQuotes = quote !== '' && (!QUOTED.test(written) || /["']\s+#/.test(written));
    return tookQuotes
      ? refuse('has a blank or a comment outside its quotes')
      : { name, value: earlier, doubt: 'has a blank or a backslash that may belong to the value or not' };
  }
  // A plain `pa$word` has always been the password itself.
  const mayBeVariable = quote !== "'" && /\$\{\w.*\}/.test(text);
  return mayBeVariable ? { name, value: text, doubt: NOT_EXPANDED } : { name, value: text };
}
