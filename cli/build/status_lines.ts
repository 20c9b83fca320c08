// The lines below the output of a build on a terminal: which steps run, and since when. They also show the stages whose output
// has to wait.
import { Readable } from 'node:stream';
import type { Context, Output } from '../context.ts';
import { escaped } from '../format/controls.ts';
import { humanSize } from '../../shared/formats/units.ts';

const REDRAW_MS = 200;

export class StatusLines implements Output {
  readonly isTTY: boolean;
  private readonly context: Pick<Context, 'stdout' | 'now' | 'sleep'>;
  private readonly closing = new AbortController();
  /** When each step began. */
  private steps: ReadonlyMap<string, number> = new Map();
  private sentBytes: number | undefined;
  private drawn = 0;
  private isInLine = false;

  constructor(context: StatusLines['context'], { isShown }: { readonly isShown: boolean }) {
    this.context = context;
    this.isTTY = isShown;
    if (isShown) {
      void this.keepDrawing();
    }
  }

  get columns(): number {
    return this.context.stdout.columns || 80;
  }

  once(event: 'drain', listener: () => void): unknown {
    return this.context.stdout.once(event, listener);
  }

  /** Writes above the lines. */
  write(chunk: string | Uint8Array): boolean {
    const text = typeof chunk === 'string' ? escaped(chunk) : Buffer.from(chunk).toString();
    this.isInLine = text === '' ? this.isInLine : !text.endsWith('\n');
    const erased = this.drawn === 0 ? '' : `\u001b[${this.drawn}A\r\u001b[J`;
    const lines = this.isTTY && !this.isInLine && !this.closing.signal.aborted ? this.lines() : [];
    this.drawn = lines.length;
    return this.context.stdout.write(Buffer.from(erased + text + lines.join('')));
  }

  show(steps: readonly string[]): void {
    this.steps = new Map(steps.map((step) => [step, this.steps.get(step) ?? this.context.now()]));
    this.write('');
  }

  /** Shows how much of the context is sent. */
  counted(archive: Iterable<Buffer> | AsyncIterable<Buffer>): Readable {
    return Readable.from(this.count(archive), { objectMode: false });
  }

  close(): void {
    this.closing.abort();
    this.write('');
  }

  private async *count(archive: Iterable<Buffer> | AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of archive) {
      this.sentBytes = (this.sentBytes ?? 0) + chunk.length;
      yield chunk;
    }
    this.sentBytes = undefined;
  }

  private lines(): readonly string[] {
    const now = this.context.now();
    const lines = [
      ...(this.sentBytes === undefined ? [] : [`Sending build context ${humanSize(this.sentBytes)}`]),
      ...[...this.steps].map(([step, since]) => `${((now - since) / 1000).toFixed(1).padStart(5)}s  ${step}`),
    ];
    // Only ASCII, because a line that wraps cannot be erased.
    return lines.map(
      (line) =>
        `=> ${line
          .replace(/\s/g, ' ')
          .replace(/[^ -~]/gu, '?')
          .slice(0, this.columns - 4)}\n`,
    );
  }

  private async keepDrawing(): Promise<void> {
    const { signal } = this.closing;
    while (!signal.aborted) {
      this.write('');
      await this.context.sleep(REDRAW_MS, signal);
    }
  }
}
