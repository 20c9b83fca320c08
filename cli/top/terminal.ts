// Takes the terminal for `skein top` and gives it back as it was. It writes only lines that changed, which keeps a slow
// link quiet.
import { StringDecoder } from 'node:string_decoder';
import type { Context } from '../context.ts';
import { fitted } from '../format/cells.ts';
import { keysIn } from './keys.ts';
import { filled, type Line, type Size } from './screen.ts';

const CSI = '\u001b[';
/** The alternate screen, no cursor, no wrapping at the margin. */
const TAKE = `${CSI}?1049h${CSI}?25l${CSI}?7l`;
const RELEASE = `${CSI}?7h${CSI}?25h${CSI}?1049l`;
const STYLES = { heading: `${CSI}1m`, selected: `${CSI}7m`, fault: `${CSI}31m` };

export class Terminal {
  private readonly context: Context;
  private readonly onData: (chunk: Buffer | string) => void;
  private drawn: readonly string[] = [];
  private isTaken = false;

  constructor(context: Context, onKey: (key: string) => void) {
    this.context = context;
    const decoder = new StringDecoder('utf8');
    this.onData = (chunk) => {
      for (const key of keysIn(decoder.write(Buffer.from(chunk)))) {
        if (this.isTaken) {
          onKey(key);
        }
      }
    };
  }

  /** A serial line reports no size. */
  get size(): Size {
    const { columns, rows } = this.context.stdout;
    return { columns: columns || 80, rows: rows || 24 };
  }

  take(): void {
    const { stdin, stdout } = this.context;
    this.isTaken = true;
    this.forget();
    stdin.setRawMode?.(true);
    stdin.on('data', this.onData).resume();
    stdout.write(Buffer.from(TAKE));
  }

  release(): void {
    const { stdin, stdout } = this.context;
    if (this.isTaken) {
      this.isTaken = false;
      stdin.off('data', this.onData).pause();
      stdout.write(Buffer.from(RELEASE));
      stdin.setRawMode?.(false);
    }
  }

  /** The next picture is drawn whole. */
  forget(): void {
    this.drawn = [];
  }

  draw(lines: readonly Line[]): void {
    const { stdout, env } = this.context;
    const { columns, rows } = this.size;
    const next = filled(lines, rows).map(({ text, style }) =>
      style === undefined || env['NO_COLOR']
        ? fitted(text, columns)
        : `${STYLES[style]}${fitted(text, columns)}${CSI}m`,
    );
    const changes = next
      .map((line, at) => (line === this.drawn[at] ? '' : `${CSI}${at + 1};1H${line}`))
      .join('');
    if (this.isTaken && changes !== '') {
      stdout.write(Buffer.from(changes));
      this.drawn = next;
    }
  }
}
