// Regular expressions that users write. They have Go's syntax, as in Docker, and take linear time. JavaScript's own engine
// backtracks, so one pattern could hold the thread that also answers DNS and sends heartbeats.
import { RE2JS, RE2JSException } from 're2js';
import { patternSize } from './pattern_size.ts';

/** Instructions, and characters. A match may run each instruction for each character of a text. `.{1,1000}` has 2,000. */
const MAX_PATTERN_SIZE = 2_500;
export const TOO_LARGE = `it is too large, with more than ${MAX_PATTERN_SIZE} parts once its counts are written out: use + or * in place of large counts`;

/** @returns the expression, or `TOO_LARGE`, or why the text is none, in Go's words */
export function compilePattern(pattern: string): RE2JS | string {
  // A count with hundreds of digits makes the size NaN.
  if (pattern.length > MAX_PATTERN_SIZE || !(patternSize(pattern) <= MAX_PATTERN_SIZE)) {
    return TOO_LARGE;
  }
  try {
    return RE2JS.compile(pattern);
  } catch (error) {
    if (error instanceof RE2JSException) {
      return error.message;
    }
    throw error;
  }
}

/** Why the text is no regular expression; undefined when it is one. */
export function patternMistake(pattern: string): string | undefined {
  const compiled = compilePattern(pattern);
  return typeof compiled === 'string' ? compiled : undefined;
}

/**
 * Replaces the first match. The replacement names groups as Go does, by `$1` or `${1}`.
 * @returns undefined for a bad pattern. The function gives undefined for a text without a match.
 */
export function patternReplace(
  pattern: string,
  replacement: string,
): ((text: string) => string | undefined) | undefined {
  const compiled = compilePattern(pattern);
  if (typeof compiled === 'string') {
    return undefined;
  }
  return (text) => {
    const match = compiled.matcher(text);
    if (!match.find()) {
      return undefined;
    }
    const groupOf = (at: number) => (at <= match.groupCount() ? (match.group(at) ?? '') : '');
    const middle = replacement.replace(/\$\{(\d+)\}|\$(\d+)/g, (_, braced, bare) =>
      groupOf(Number(braced ?? bare)),
    );
    return text.slice(0, match.start()) + middle + text.slice(match.end());
  };
}
