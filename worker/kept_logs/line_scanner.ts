// Picks from a log the lines that may match a pattern. It searches whole chunks for the pattern's words, and parses only
// the lines that have one. A line in several pieces is always parsed, because a word may be split. Pure.
import type { RequiredWords } from '../../shared/logging/line_pattern.ts';
import { type LogLine, LogParser } from '../runtime/logs/cri_log.ts';

const LINE_FEED = 0x0a;
const SPACE = 0x20;
/** The tag of a piece whose line continues. A search is fastest if its first byte is rare, so the space before is left out. */
const PARTIAL = Buffer.from('P ');

/** The first position at or after `from`, or -1. */
type Finder = (from: number) => number;

export class LineScanner {
  readonly parser = new LogParser();
  private readonly required: RequiredWords | undefined;

  constructor(required: RequiredWords | undefined) {
    this.required = required;
  }

  /** @param chunk whole lines of the file */
  add(chunk: Buffer): readonly LogLine[] {
    if (this.required === undefined) {
      return this.parser.add(chunk);
    }
    const nextHit = earliest([...wordFinders(chunk, this.required), (from) => nextPartial(chunk, from)]);
    const lines: LogLine[] = [];
    for (let at = 0; at < chunk.length;) {
      const hit = this.parser.hasOpenLine ? at : nextHit(at);
      if (hit < 0) {
        break;
      }
      const start = hit === at ? at : chunk.lastIndexOf(LINE_FEED, hit) + 1;
      at = chunk.indexOf(LINE_FEED, hit) + 1 || chunk.length;
      lines.push(...this.parser.add(chunk.subarray(start, at)));
    }
    return lines;
  }
}

function wordFinders(chunk: Buffer, { words, ignoresCase }: RequiredWords): readonly Finder[] {
  // Latin-1 has one character for each byte, so the positions stay.
  const text = ignoresCase ? chunk.toString('latin1').toLowerCase() : chunk;
  return words.map((word) => (from) => text.indexOf(word, from));
}

function nextPartial(chunk: Buffer, from: number): number {
  let at = chunk.indexOf(PARTIAL, from);
  while (at >= 0 && chunk[at - 1] !== SPACE) {
    at = chunk.indexOf(PARTIAL, at + 1);
  }
  return at;
}

/** Each finder passes over the chunk once, if `from` only grows. */
function earliest(finders: readonly Finder[]): Finder {
  let hits = finders.map((find) => ({ find, at: find(0) }));
  return (from) => {
    for (const hit of hits) {
      hit.at = hit.at >= 0 && hit.at < from ? hit.find(from) : hit.at;
    }
    hits = hits.filter(({ at }) => at >= 0);
    return hits.length === 0 ? -1 : Math.min(...hits.map(({ at }) => at));
  };
}
