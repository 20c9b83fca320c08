// Shows one line for each service: redrawn in place on a terminal, and printed at each change elsewhere.
import type { Output } from '../../context.ts';
import { fitted, printable } from '../../format/cells.ts';
import type { Standing } from '../plan/standing.ts';

const MARKS = { failed: 'failed ', blocked: 'blocked', busy: '...    ', done: 'ok     ' };
const URGENCY = Object.keys(MARKS);

export class Board {
  private readonly out: Output;
  private readonly isLive: boolean;
  private shown: readonly string[] = [];

  constructor(out: Output, term: string | undefined) {
    this.out = out;
    this.isLive = out.isTTY === true && term !== 'dumb';
  }

  show(standings: ReadonlyMap<string, Standing>): void {
    const all = [...standings];
    const width = all.reduce((most, [name]) => Math.max(most, name.length), 0);
    const line = ([name, { state, text }]: (typeof all)[number]) =>
      printable(`${MARKS[state]} ${name.padEnd(width)}  ${text}`);
    if (!this.isLive) {
      const lines = all.map(line);
      this.out.write(lines.flatMap((one, at) => (one === this.shown[at] ? [] : `${one}\n`)).join(''));
      this.shown = lines;
      return;
    }
    // The cursor cannot go back above the top of the screen.
    const room = Math.max(1, (this.out.rows || 24) - 2);
    const urgent = all.toSorted(([, a], [, b]) => URGENCY.indexOf(a.state) - URGENCY.indexOf(b.state));
    const lines =
      all.length <= room
        ? all.map(line)
        : [...urgent.slice(0, room).map(line), `and ${all.length - room} more`];
    if (lines.join('\n') !== this.shown.join('\n')) {
      const up = this.shown.length === 0 ? '' : `\u001b[${this.shown.length}A`;
      const text = lines.map((one) => `${fitted(one, (this.out.columns || 80) - 1).trimEnd()}\n`).join('');
      this.out.write(Buffer.from(`${up}\r\u001b[0J${text}`));
      this.shown = lines;
    }
  }
}
