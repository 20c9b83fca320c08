// A page of `skein top` that scrolls through the output of a command. It keeps the newest lines, and wraps only those that
// it shows, so a flood of logs costs little.
import { StringDecoder } from 'node:string_decoder';
import { stripVTControlCharacters } from 'node:util';
import { wrapped } from '../format/cells.ts';
import { filled, type Line, type Size } from './screen.ts';

/** A page holds 5 million characters at most. A longer line goes on in the next. */
const MAX_PAGE_LINES = 5_000;
const MAX_LINE_LENGTH = 1_000;
/** The title and the keys. */
const FRAME_LINES = 2;
const TAB_CELLS = 8;

export class Page {
  private readonly title: string;
  private readonly decoder = new StringDecoder('utf8');
  private readonly lines: string[] = [];
  private unfinished = '';
  /** The first line on the screen. Infinity follows the end. */
  private top: number;

  constructor(title: string, { follows }: { readonly follows: boolean }) {
    this.title = title;
    this.top = follows ? Infinity : 0;
  }

  add(chunk: string | Uint8Array): void {
    const text = typeof chunk === 'string' ? chunk : this.decoder.write(Buffer.from(chunk));
    for (const line of (this.unfinished + text).split('\n')) {
      for (let at = 0; at === 0 || at < line.length; at += MAX_LINE_LENGTH) {
        this.lines.push(line.slice(at, at + MAX_LINE_LENGTH));
      }
    }
    this.unfinished = this.lines.pop() ?? '';
    const dropped = this.lines.splice(0, Math.max(0, this.lines.length - MAX_PAGE_LINES));
    this.top = Math.max(0, this.top - dropped.length);
  }

  /** @param step lines of the screen; a step of a whole screen skips nothing */
  scroll(step: number, size: Size): void {
    const last = this.lastTop(size);
    const from = Math.min(this.top, last);
    const room = Math.min(Math.abs(step), size.rows - FRAME_LINES);
    const moved = Number.isFinite(step)
      ? Math.sign(step) * this.fitting(step < 0 ? from - 1 : from, Math.sign(step), room, size)
      : step;
    this.top = from + moved >= last ? Infinity : Math.max(0, from + moved);
  }

  screen(size: Size): readonly Line[] {
    const room = size.rows - FRAME_LINES;
    const first = Math.min(this.top, this.lastTop(size));
    const count = Math.min(this.length, this.fitting(first, 1, room, size));
    const body = Array.from({ length: count + 1 }, (_, index) => this.shown(first + index, size)).flat();
    return [
      { text: this.title, style: 'heading' },
      ...filled(
        body.map((text) => ({ text })),
        room,
      ),
      {
        text: `Esc back  up down PgUp PgDn Home End  (line ${first + count} of ${this.length})`,
        style: 'heading',
      },
    ];
  }

  private get length(): number {
    return this.lines.length + (this.unfinished === '' ? 0 : 1);
  }

  private lastTop(size: Size): number {
    return Math.max(0, this.length - this.fitting(this.length - 1, -1, size.rows - FRAME_LINES, size));
  }

  /** How many lines fit into the room, from one line on in a direction. At least one. */
  private fitting(from: number, direction: number, room: number, size: Size): number {
    let count = 0;
    let left = room;
    for (let at = from; at >= 0 && at < this.length && left > 0; at += direction) {
      left -= this.shown(at, size).length;
      count += left >= 0 ? 1 : 0;
    }
    return Math.max(1, count);
  }

  private shown(index: number, { columns }: Size): readonly string[] {
    const line = index === this.lines.length ? this.unfinished : (this.lines[index] ?? '');
    const plain = stripVTControlCharacters(line)
      .split('\t')
      .reduce((before, part) => before + ' '.repeat(TAB_CELLS - (before.length % TAB_CELLS)) + part);
    return wrapped(plain.trimEnd(), columns);
  }
}
