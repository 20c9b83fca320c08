// The pattern of a search in logs. A regular expression is far slower than a search for bytes, so this also finds words
// without which no line can match. Pure.
import { SkeinError } from '../errors.ts';
import { patternSearch } from '../pattern_match.ts';

/** Characters. The time of a match grows with the pattern. */
const MAX_PATTERN_LENGTH = 1_000;
/** Each word costs one pass over the log. */
const MAX_WORDS = 8;

export interface RequiredWords {
  /** A matching line has one of them. */
  readonly words: readonly string[];
  /** The words are in lower case, and the line may have them in any case. */
  readonly ignoresCase: boolean;
}

export interface LinePattern {
  readonly matches: (text: string) => boolean;
  /** Undefined if any line may match. */
  readonly required: RequiredWords | undefined;
}

/** The empty pattern matches every line. @throws SkeinError `bad-pattern` */
export function linePattern(pattern: string): LinePattern {
  if (pattern.length > MAX_PATTERN_LENGTH) {
    const mistake = `it has more than ${MAX_PATTERN_LENGTH} characters`;
    throw new SkeinError('invalid', 'bad-pattern', `invalid pattern: ${mistake}. Write a shorter one`);
  }
  const search = SPECIAL.test(pattern) ? patternSearch(pattern) : (text: string) => text.includes(pattern);
  return {
    // A terminal ends each line with a carriage return, which would stand before `$`.
    matches: (text) => search(text.endsWith('\r') ? text.slice(0, -1) : text),
    required: requiredWords(pattern),
  };
}

const SPECIAL = /[\\^$.|?*+()[\]{}]/;
const IGNORE_CASE = '(?i)';
/** Flags, quoted text and named classes change what other characters mean. */
const UNREAD = /\(\?[^:]|\\Q|\[:/;
/** An escape, a class, a count, the beginning of a group, or one character. */
const TOKEN =
  /\\[pPx]\{[^}]*\}|\\[pP].|\\x..|\\\d+|\\.|\[\^?\]?(?:\\.|[^\]\\])*\]|\{\d+(?:,\d*)?\}|\(\?:|./gsu;
const REPEAT = /^(?:[*+?]|\{.+)$/;
const LITERAL = /^(?:\\[ -/:-@[-`{-~]|[^\\^$.|?*+()[\n\ufffd\p{Surrogate}])$/u;
/** Unicode has further forms of `k` and `s`, and of most letters beyond ASCII. */
const SIMPLE_CASE = /^(?![ks])[ -~]$/i;

/** @param pattern a valid one */
function requiredWords(pattern: string): RequiredWords | undefined {
  const ignoresCase = pattern.startsWith(IGNORE_CASE);
  const body = ignoresCase ? pattern.slice(IGNORE_CASE.length) : pattern;
  const words = UNREAD.test(body) ? [''] : takeGroup([...(body.match(TOKEN) ?? [])], ignoresCase);
  return words.includes('') || words.length > MAX_WORDS
    ? undefined
    : { words: ignoresCase ? words.map((one) => one.toLowerCase()) : words, ignoresCase };
}

/** Takes the tokens up to the group's end. @returns the longest words that each alternative requires, or '' for none */
function takeGroup(tokens: string[], ignoresCase: boolean): readonly string[] {
  const words: string[] = [];
  let best: readonly string[] = [''];
  let word = '';
  for (let token = tokens.shift(); token !== undefined && token !== ')'; token = tokens.shift()) {
    const group = token.startsWith('(') ? takeGroup(tokens, ignoresCase) : undefined;
    const isCertain = !REPEAT.test(tokens[0] ?? '');
    const character = token.replace(/^\\/, '');
    const isPlain = LITERAL.test(token) && (!ignoresCase || SIMPLE_CASE.test(character));
    word = isPlain && isCertain ? word + character : '';
    const candidate = group !== undefined && isCertain ? group : [word];
    best = shortest(candidate) > shortest(best) ? candidate : best;
    if (token === '|') {
      words.push(...best);
      best = [''];
    }
  }
  return [...words, ...best];
}

function shortest(words: readonly string[]): number {
  return Math.min(...words.map(({ length }) => length));
}
