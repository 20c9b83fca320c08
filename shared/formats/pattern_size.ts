// Estimates what a regular expression compiles to, from its text. The library tells the size only after it has compiled the
// pattern, and that alone can take seconds. Pure.

/** A character as a class writes it. */
const MEMBER = String.raw`\\[pPx]\{[^}]*\}|\\x..|\\.|[^\]\\]`;
const CLASS = String.raw`\[\^?\]?(?:\[:\^?[a-z]+:\]|\\.|[^\]\\[]|\[(?!:\^?[a-z]+:\]))*\]`;
const TOKEN = new RegExp(
  String.raw`${CLASS}|\\[pPx]\{[^}]*\}|\\.|\{\d+(?:,\d*)?\}|\(\?[a-zA-Z-]*[:)]|.`,
  'gsu',
);
const RANGE = new RegExp(`(${MEMBER})(?:-(${MEMBER}))?`, 'gsu');
/** An escape, or a quoted text. */
const QUOTED = /\\Q(.*?)(?:\\E|$)|\\./gs;
/** Flags may stand between a count and what it repeats. */
const FLAGS = /^\(\?[a-zA-Z-]*\)$/;
const COUNT = /^\{(\d+)(?:,(\d*))?\}$/;
/** To ignore case, the compiler visits each character of a range. So many cost as much as one instruction. */
const FOLDED_PER_INSTRUCTION = 100;

interface Group {
  size: number;
  /** The size of what a count would repeat. */
  last: number;
}

/** About one for each character, class and operator, with all counts written out. */
export function patternSize(pattern: string): number {
  const unquoted = pattern.replace(QUOTED, (all, text?: string) =>
    text === undefined ? all : 'q'.repeat(text.length),
  );
  const tokens = unquoted.match(TOKEN) ?? [];
  const ignoresCase = /\(\?[a-zA-Z]*i/.test(unquoted);
  const classes = ignoresCase ? tokens.filter((token) => token.startsWith('[')) : [];
  const folded = classes.reduce((sum, token) => sum + rangeWidth(token), 0);
  return expandedSize(tokens.filter((token) => !FLAGS.test(token))) + folded / FOLDED_PER_INSTRUCTION;
}

function expandedSize(tokens: readonly string[]): number {
  const outer: Group[] = [];
  let group: Group = { size: 0, last: 0 };
  for (const token of tokens) {
    const [, least, most] = COUNT.exec(token) ?? [];
    if (least !== undefined) {
      // Each optional copy needs a branch too.
      const optional = Math.max(Number(most || least) - Number(least), 0);
      const repeated = Math.max(Number(least), 1) * group.last + optional * (group.last + 1);
      group = { size: group.size - group.last + repeated, last: repeated };
    } else if (token.startsWith('(')) {
      outer.push(group);
      group = { size: token === '(' ? 2 : 0, last: 0 };
    } else if (token === ')') {
      const size = Math.max(group.size, 1);
      group = { size: (outer.pop()?.size ?? 0) + size, last: size };
    } else {
      group = { size: group.size + 1, last: '*+?'.includes(token) ? group.last + 1 : 1 };
    }
  }
  return outer.reduce((sum, { size }) => sum + size, group.size);
}

function rangeWidth(token: string): number {
  let width = 0;
  for (const [, from = '', to] of token.matchAll(RANGE)) {
    width += to === undefined ? 0 : Math.max(codeOf(to) - codeOf(from), 0);
  }
  return width;
}

/** Other escapes are of small codes. */
function codeOf(member: string): number {
  const hex = /^\\x\{?([\da-f]+)/i.exec(member)?.[1];
  return hex === undefined ? (member.codePointAt(0) ?? 0) : Number.parseInt(hex, 16);
}
