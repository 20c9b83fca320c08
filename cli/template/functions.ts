// The functions that the docker command adds to Go's.
import { type Functions, GO_FUNCTIONS, numberOf, textOf } from '../../shared/formats/template/functions.ts';
import { TemplateError } from '../../shared/formats/template/template_error.ts';
import { printValue } from '../../shared/formats/template/values.ts';

/** The most blanks that `pad` adds on a side. Templates written by people need fewer. */
const MAX_PADDING = 10_000;

export const FUNCTIONS: Functions = {
  ...GO_FUNCTIONS,
  json: (value) => JSON.stringify(value ?? null),
  join: (items, separator) => listOf(items).map(printValue).join(textOf(separator)),
  split: (text, separator) => textOf(text).split(textOf(separator)),
  upper: (text) => textOf(text).toUpperCase(),
  lower: (text) => textOf(text).toLowerCase(),
  title: (text) => textOf(text).replace(/(^|\s)(\S)/g, (all) => all.toUpperCase()),
  pad: (text, before, after) => {
    const value = textOf(text);
    return value === '' ? '' : `${blanks(before)}${value}${blanks(after)}`;
  },
  truncate: (text, length) => textOf(text).slice(0, Math.max(0, numberOf(length))),
};

/** The header of a table goes through the same template. There these functions return the title unchanged. */
export const HEADER_FUNCTIONS: Functions = {
  ...FUNCTIONS,
  ...Object.fromEntries(
    ['json', 'title', 'lower', 'upper', 'truncate', 'println', 'join', 'split', 'pad'].map((name) => [
      name,
      (value: unknown) => value,
    ]),
  ),
};

function listOf(value: unknown): readonly unknown[] {
  if (!Array.isArray(value) && value !== undefined && value !== null) {
    throw new TemplateError(`template: expected a list, found ${printValue(value)}`);
  }
  return value ?? [];
}

function blanks(count: unknown): string {
  return ' '.repeat(Math.min(Math.max(0, numberOf(count)), MAX_PADDING));
}
