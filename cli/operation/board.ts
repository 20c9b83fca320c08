// Shows one line for each part of an operation: redrawn in place on a terminal, and printed at each change elsewhere.
import type { OperationPart } from '../../shared/api/operations.ts';
import type { Output } from '../context.ts';
import { fitted, printable } from '../format/cells.ts';

const MARKS = { failed: 'failed ', blocked: 'blocked', busy: '...    ', done: 'ok     ' };
const URGENCY = Object.keys(MARKS);

export class Board {
  readonly isLive: boolean;
  private readonly out: Output;
  private shown: readonly string[] = [];

  constructor(out: Output, term: string | undefined) {
    this.out = out;
    this.isLive = out.isTTY === true && term !== 'dumb';
  }

  show(parts: readonly OperationPart[]): void {
    const width = parts.reduce((most, { Name }) => Math.max(most, Name.length), 0);
    const line = ({ Name, State, Text }: OperationPart) =>
      printable(`${MARKS[State]} ${Name.padEnd(width)}  ${Text}`);
    if (!this.isLive) {
      const before = new Set(this.shown);
      this.shown = parts.map(line);
      for (const one of this.shown.filter((text) => !before.has(text))) {
        this.out.write(`${one}\n`);
      }
      return;
    }
    // The cursor cannot go back above the top of the screen.
    const room = Math.max(1, (this.out.rows || 24) - 2);
    const urgent = parts.toSorted((a, b) => URGENCY.indexOf(a.State) - URGENCY.indexOf(b.State));
    const lines =
      parts.length <= room
        ? parts.map(line)
        : [...urgent.slice(0, room).map(line), `and ${parts.length - room} more`];
    if (lines.join('\n') !== this.shown.join('\n')) {
      this.draw(lines);
    }
  }

  /** Prints a line that stays. On a terminal it goes above the parts. */
  tell(out: Output, line: string): void {
    const { shown } = this;
    const isDrawn = this.isLive && shown.length > 0;
    if (isDrawn) {
      this.draw([]);
    }
    out.write(`${line}\n`);
    if (isDrawn) {
      this.draw(shown);
    }
  }

  private draw(lines: readonly string[]): void {
    const up = this.shown.length === 0 ? '' : `\u001b[${this.shown.length}A`;
    const text = lines.map((one) => `${fitted(one, (this.out.columns || 80) - 1).trimEnd()}\n`).join('');
    this.out.write(Buffer.from(`${up}\r\u001b[0J${text}`));
    this.shown = lines;
  }
}
