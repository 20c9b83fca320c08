// Patterns of paths in Dockerfiles, .dockerignore and filters of images: `*`, `?`, `[a-z]`, `[^a]`, `\` and `**`. Pure.
// A match takes at most as many steps as the lengths of pattern and path multiplied.

type Token =
  | { readonly kind: 'one'; readonly fits: (character: string) => boolean }
  /** `name`: any characters but `/`. `all`: any characters. `folders`: any number of whole folders. */
  | { readonly kind: 'name' | 'all' | 'folders' };

/** A `]` is plain as the first character of a class. */
const TOKEN = /\*\*\/?|\\.|\[\^?(?:\\.|[^\\])(?:\\.|[^\]\\])*\]|./gsu;
const RANGE = /\\?(.)(?:-\\?(.))?/gsu;
/** No path is longer (PATH_MAX). */
const PATTERN_MAX_LENGTH = 4096;

export class BadPattern extends Error {
  override readonly name = 'BadPattern';
}

export function hasWildcard(pattern: string): boolean {
  return /[*?[]/.test(pattern);
}

export class Glob {
  private readonly tokens: readonly Token[];

  /** @throws BadPattern */
  constructor(pattern: string) {
    if (pattern.length > PATTERN_MAX_LENGTH) {
      throw new BadPattern(`a pattern has more than ${PATTERN_MAX_LENGTH} characters`);
    }
    this.tokens = [...pattern.matchAll(TOKEN)].map(({ 0: text, index }) => tokenOf(text, index, pattern));
  }

  /** As Go's `path.Match`, where `**` means no more than `*`. @throws BadPattern */
  static withinFolders(pattern: string): Glob {
    return new Glob(pattern.replace(/(\\.)|\*+/gs, (_, escaped = '*') => escaped));
  }

  /** Whether the pattern names the whole path. */
  matches(path: string): boolean {
    return this.charactersAfter(path).includes(undefined);
  }

  /** Whether the pattern names the path, or a folder above it. */
  covers(path: string): boolean {
    return this.charactersAfter(path).some((next) => next === undefined || next === '/');
  }

  /** The character that follows each matching beginning of the path; undefined for the whole path. */
  private charactersAfter(path: string): readonly (string | undefined)[] {
    const characters = /[\ud800-\udfff]/.test(path) ? [...path] : path;
    let places: readonly number[] = [0];
    for (const token of this.tokens) {
      places = advance(token, characters, places);
      if (places.length === 0) {
        break;
      }
    }
    return places.map((at) => characters[at]);
  }
}

/** Where the token can end, if it begins at one of these places. Both lists ascend. */
function advance(token: Token, text: ArrayLike<string>, places: readonly number[]): readonly number[] {
  if (token.kind === 'one') {
    return places.filter((at) => at < text.length && token.fits(text[at] ?? '')).map((at) => at + 1);
  }
  const ends: number[] = [];
  let next = 0;
  for (let at = places[0] ?? 0; at <= text.length; at += 1) {
    const begins = places[next] === at;
    next += begins ? 1 : 0;
    const isAfterSlash = text[at - 1] === '/';
    const goesOn = token.kind === 'name' ? !isAfterSlash && ends.at(-1) === at - 1 : isAfterSlash;
    if (begins || goesOn || token.kind === 'all') {
      ends.push(at);
    }
  }
  return ends;
}

function tokenOf(text: string, index: number, pattern: string): Token {
  switch (text) {
    case '**/':
      return { kind: 'folders' };
    case '**':
      // For Docker `**.log` is any path that ends so, and `a**b` has whole folders in the middle.
      return { kind: index === 0 || index === pattern.length - 2 ? 'all' : 'folders' };
    case '*':
      return { kind: 'name' };
    case '?':
      return { kind: 'one', fits: (character) => character !== '/' };
    case '[':
    case '\\':
      throw new BadPattern(`syntax error in pattern '${pattern}': write \\${text} for a plain ${text}`);
    default: {
      const plain = text.replace(/^\\/, '');
      return { kind: 'one', fits: text.startsWith('[') ? classOf(text) : (character) => character === plain };
    }
  }
}

function classOf(text: string): (character: string) => boolean {
  const isNegated = text.startsWith('[^');
  const ranges = [...text.slice(isNegated ? 2 : 1, -1).matchAll(RANGE)];
  return (character) =>
    ranges.some(([, first = '', last = first]) => first <= character && character <= last) !== isNegated;
}
