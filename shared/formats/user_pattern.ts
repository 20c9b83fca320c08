// Regular expressions that users write. They have Go's syntax, as in Docker, and take linear time. JavaScript's own engine
// backtracks, so one pattern could hold the thread that also answers DNS and sends heartbeats.
import { RE2JS, RE2JSException } from 're2js';

function compile(pattern: string): RE2JS | RE2JSException {
  try {
    return RE2JS.compile(pattern);
  } catch (error) {
    if (error instanceof RE2JSException) {
      return error;
    }
    throw error;
  }
}

/** Why the text is no regular expression, in Go's words; undefined when it is one. */
export function patternMistake(pattern: string): string | undefined {
  const compiled = compile(pattern);
  return compiled instanceof RE2JS ? undefined : compiled.message;
}

/** Tests whether the pattern is found in a text, or equals it. As in Docker's filters, a bad pattern is no error. */
export function patternTest(pattern: string): (text: string) => boolean {
  const compiled = compile(pattern);
  return (text) => text === pattern || (compiled instanceof RE2JS && compiled.test(text));
}

/** Tests whether the pattern is found in a text. Check it with `patternMistake` first. */
export function patternSearch(pattern: string): (text: string) => boolean {
  const compiled = RE2JS.compile(pattern);
  return (text) => compiled.test(text);
}

/**
 * Replaces the first match. The replacement names groups as Go does, by `$1` or `${1}`.
 * @returns undefined for a bad pattern. The function gives undefined for a text without a match.
 */
export function patternReplace(
  pattern: string,
  replacement: string,
): ((text: string) => string | undefined) | undefined {
  const compiled = compile(pattern);
  if (!(compiled instanceof RE2JS)) {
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
