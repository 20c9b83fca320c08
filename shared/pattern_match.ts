// Runs a user's regular expression in a daemon, and refuses one that would hold its thread. Pure.
import { SkeinError } from './errors.ts';
import { compilePattern, TOO_LARGE } from './formats/user_pattern.ts';

/** Instructions times characters, for one text. That many take about a second, in which the thread does nothing else. */
const MAX_MATCH_STEPS = 32_000_000;
const SYNTAX_ADVICE = 'Write a regular expression, with \\ before a plain ( [ . * + or ?';

/**
 * Tests whether the pattern is found in a text, or equals it. As in Docker's filters, bad syntax is no error.
 * @throws SkeinError `bad-pattern` if it is too large
 */
export function patternTest(pattern: string): (text: string) => boolean {
  const compiled = compilePattern(pattern);
  if (compiled === TOO_LARGE) {
    throw badPattern(compiled);
  }
  return (text) => text === pattern || (typeof compiled !== 'string' && compiled.test(text));
}

/**
 * Tests whether the pattern is found in a text.
 * @throws SkeinError `bad-pattern`. So does the test, for a text that is too long for this pattern
 */
export function patternSearch(pattern: string): (text: string) => boolean {
  const compiled = compilePattern(pattern);
  if (typeof compiled === 'string') {
    throw badPattern(compiled === TOO_LARGE ? compiled : `${compiled}. ${SYNTAX_ADVICE}`);
  }
  return (text) => {
    if (text.length * compiled.programSize() > MAX_MATCH_STEPS) {
      throw badPattern(
        `it is too large for a line of ${text.length} characters: use a shorter one, without counts`,
      );
    }
    return compiled.test(text);
  };
}

function badPattern(mistake: string): SkeinError {
  return new SkeinError('invalid', 'bad-pattern', `invalid pattern: ${mistake}`);
}
