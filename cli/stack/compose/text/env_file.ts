// Reads `.env`, `env_file` and `label_file` as Compose does: with quotes, comments and variables.
import { BAD_NAME, envEntries } from '../../../../shared/formats/env_syntax.ts';
import { ComposeError } from '../errors.ts';
import type { Tally } from '../tally.ts';
import { interpolate, type Variables } from './interpolate.ts';

export interface TextFile {
  readonly name: string;
  readonly text: string;
}

/** Adds the file's variables to `values`. A `$NAME` is looked up in `outer` first, and then in `values`. */
export function readEnvFile(
  file: TextFile,
  values: Map<string, string>,
  outer: Variables,
  tally: Tally,
): void {
  const around = { variables: (name: string) => outer(name) ?? values.get(name), tally };
  for (const { line, name, value: written, mistake } of envEntries(file.text)) {
    const place = { file: file.name, line, key: name };
    tally.count({ ...place, key: '' }, 1);
    if (mistake !== undefined) {
      throw new ComposeError(place, mistake);
    }
    const isLiteral = written?.quote === "'";
    const value = written && (isLiteral ? written.text : interpolate(written.text, place, around));
    const known = value ?? outer(name);
    if (known !== undefined) {
      values.set(name, known);
    }
  }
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
