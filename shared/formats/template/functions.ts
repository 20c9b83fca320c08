// The functions of Go's text/template. Callers add their own.
import { formatVerbs } from './printf.ts';
import { TemplateError } from './template_error.ts';
import { isTrue, printValue } from './values.ts';

export type Functions = Readonly<Record<string, (...args: unknown[]) => unknown>>;

/** The evaluation itself implements `and` and `or`, because they skip arguments. */
export const GO_FUNCTIONS: Functions = {
  len: (value) => lengthOf(value),
  index: (value, ...keys) => keys.reduce(indexInto, value),
  slice: (value, from, to) => sliceOf(value, from, to),
  print: (...values) => values.map(printValue).join(''),
  println: (...values) => `${values.map(printValue).join(' ')}\n`,
  printf: (format, ...values) => formatVerbs(textOf(format), values),
  not: (value) => !isTrue(value),
  eq: (first, ...others) => others.some((other) => same(first, other)),
  ne: (a, b) => !same(a, b),
  lt: (a, b) => compare(a, b) < 0,
  le: (a, b) => compare(a, b) <= 0,
  gt: (a, b) => compare(a, b) > 0,
  ge: (a, b) => compare(a, b) >= 0,
  html: (text) => textOf(text).replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`),
  urlquery: (text) => encodeURIComponent(textOf(text)),
};

/** Prints the value. A missing value is an empty text. */
export function textOf(value: unknown): string {
  return value === undefined || value === null ? '' : printValue(value);
}

export function numberOf(value: unknown): number {
  if (typeof value !== 'number') {
    throw new TemplateError(`template: expected a number, found ${printValue(value)}`);
  }
  return value;
}

function lengthOf(value: unknown): number {
  if (typeof value === 'string') {
    return Buffer.byteLength(value);
  }
  if (typeof value === 'object' && value !== null) {
    return Array.isArray(value) ? value.length : Object.keys(value).length;
  }
  if (value === undefined || value === null) {
    return 0;
  }
  throw new TemplateError(`template: len of ${printValue(value)}`);
}

function indexInto(value: unknown, key: unknown): unknown {
  if (Array.isArray(value) || typeof value === 'string') {
    const at = numberOf(key);
    if (!Number.isInteger(at) || at < 0 || at >= value.length) {
      throw new TemplateError(`template: error calling index: index out of range: ${at}`);
    }
    return value[at];
  }
  if (typeof value === 'object' && value !== null) {
    const name = textOf(key);
    return Object.hasOwn(value, name) ? Reflect.get(value, name) : '';
  }
  throw new TemplateError('template: error calling index: index of untyped nil');
}

function sliceOf(value: unknown, from: unknown, to: unknown): unknown {
  if (typeof value !== 'string' && !Array.isArray(value)) {
    throw new TemplateError(`template: can't slice ${printValue(value)}`);
  }
  return value.slice(from === undefined ? 0 : numberOf(from), to === undefined ? undefined : numberOf(to));
}

function same(a: unknown, b: unknown): boolean {
  return (a ?? undefined) === (b ?? undefined);
}

function compare(a: unknown, b: unknown): number {
  if (typeof a === 'number' && typeof b === 'number') {
    return a - b;
  }
  if (typeof a === 'string' && typeof b === 'string') {
    return a < b ? -1 : a > b ? 1 : 0;
  }
  throw new TemplateError(
    `template: incompatible types for comparison: ${printValue(a)} and ${printValue(b)}`,
  );
}
