// The shell of `skein top`: reads the cluster again and again, passes keys to the pure parts, and runs the commands that
// they ask for.
import type { FindingsReader } from '../client/findings_reader.ts';
import { PollPace } from '../client/poll_pace.ts';
import type { Context, Output } from '../context.ts';
import { messageOf } from '../errors.ts';
import { run } from '../run.ts';
import { stepOf } from './keys.ts';
import { Page } from './page.ts';
import { type Effect, HELP, press } from './press.ts';
import { readCluster, type Reading } from './read.ts';
import { screenOf } from './screen.ts';
import { Terminal } from './terminal.ts';
import type { View, Words } from './view.ts';

/** The rest between two readings. */
const PACE = { leastMs: 2_000, mostMs: 30_000, restPerPoll: 5 };
/** After this long without an answer the screen says that it is old, ms. */
const STALE_MS = 3_000;
/** Changes within this time are drawn together, ms. */
const FRAME_MS = 25;
/** Characters that are kept of what a command said. */
const MAX_NOTICE_LENGTH = 500;

export class Session {
  private readonly context: Context;
  private readonly reader: FindingsReader;
  private readonly terminal: Terminal;
  private readonly ended = new AbortController();
  private rest = new AbortController();
  private reading: Reading;
  private view: View;
  private open: { readonly page: Page; readonly closed: AbortController } | undefined;
  private isInShell = false;
  private isDrawDue = false;
  private failure: unknown;

  constructor(
    context: Context,
    first: { readonly reader: FindingsReader; readonly reading: Reading; readonly view: View },
  ) {
    this.context = context;
    this.reader = first.reader;
    this.reading = first.reading;
    this.view = first.view;
    this.terminal = new Terminal(context, (key) => this.watch(this.onKey(key)));
  }

  /** Resolves when the user quits. */
  async run(): Promise<void> {
    const forget = this.context.onSignal((signal) => (signal === 'SIGWINCH' ? this.redraw() : this.end()));
    this.context.stdin.once('end', () => this.end());
    this.terminal.take();
    try {
      await this.keepReading();
    } finally {
      this.end();
      forget();
    }
    if (this.failure !== undefined) {
      throw this.failure;
    }
  }

  private end(): void {
    this.ended.abort();
    this.rest.abort();
    this.open?.closed.abort();
    this.terminal.release();
  }

  /** A defect must not leave the terminal raw. */
  private watch(work: Promise<void>): void {
    work.catch((error: unknown) => {
      this.failure ??= error;
      this.end();
    });
  }

  private async keepReading(): Promise<void> {
    const { now, sleep } = this.context;
    const pace = new PollPace(PACE);
    while (!this.ended.signal.aborted) {
      this.draw();
      await sleep(pace.restMs, this.rest.signal);
      this.rest = new AbortController();
      const isSeen = this.open === undefined && !this.isInShell && !this.ended.signal.aborted;
      const start = now();
      pace.note(isSeen && (await this.read()) ? now() - start : 0);
    }
  }

  /** @returns false when the last rows have to stay */
  private async read(): Promise<boolean> {
    const answered = new AbortController();
    const markOld = (reason: string): void => {
      const findings = { ...this.reading.findings, Unknown: 'The list is old.' };
      this.reading = { ...this.reading, findings, problem: `This picture is old: ${reason}` };
      this.view = { ...this.view, notice: undefined };
      this.draw();
    };
    this.watch(
      this.context
        .sleep(STALE_MS, answered.signal)
        .then(() => (answered.signal.aborted ? undefined : markOld('waiting for the managers'))),
    );
    try {
      this.reading = await readCluster(this.context, this.reader, this.ended.signal);
      return true;
    } catch (error) {
      markOld(messageOf(error));
      return false;
    } finally {
      answered.abort();
    }
  }

  private redraw(): void {
    this.terminal.forget();
    this.draw();
  }

  private draw(): void {
    if (this.isDrawDue) {
      return;
    }
    this.isDrawDue = true;
    const drawn = this.context.sleep(FRAME_MS, this.ended.signal).then(() => {
      const { size } = this.terminal;
      this.isDrawDue = false;
      this.terminal.draw(this.open?.page.screen(size) ?? screenOf(this.reading, this.view, size));
    });
    this.watch(drawn);
  }

  private async onKey(key: string): Promise<void> {
    const { size } = this.terminal;
    const step = stepOf(key, size.rows);
    this.draw();
    if (key === 'ctrl-l') {
      this.redraw();
    } else if (this.open === undefined && key === 'ctrl-c') {
      this.end();
    } else if (this.open === undefined) {
      const { view, effect } = press(key, this.view, this.reading.rows, Math.ceil(size.rows / 3));
      this.view = { ...this.view, notice: undefined, ...view };
      await (effect && this.perform(effect));
    } else if (step !== undefined) {
      this.open.page.scroll(step, size);
    } else if (['escape', 'left', 'q', 'ctrl-c'].includes(key)) {
      this.open.closed.abort();
      this.open = undefined;
      this.rest.abort();
    }
  }

  private async perform(effect: Effect): Promise<void> {
    switch (effect.kind) {
      case 'quit':
        return this.end();
      case 'help':
        this.open = { page: new Page('skein top: keys', { follows: false }), closed: new AbortController() };
        return this.open.page.add(HELP);
      case 'show':
      case 'follow':
        return await this.show(effect.words, { follows: effect.kind === 'follow' });
      case 'change':
        return await this.change(effect.words);
      case 'shell':
        return await this.shell(effect.words);
    }
  }

  private async show(words: Words, options: { readonly follows: boolean }): Promise<void> {
    const page = new Page(lineOf(words), options);
    const closed = new AbortController();
    this.open = { page, closed };
    const output = this.output((chunk) => {
      page.add(chunk);
      this.draw();
    });
    await this.execute(words, { stdout: output, stderr: output, interrupt: { signal: () => closed.signal } });
  }

  private async change(words: Words): Promise<void> {
    this.tell(`Running: ${lineOf(words)}`);
    const { code, said } = await this.execute(words, { stdout: this.output(() => undefined) });
    this.tell(code === 0 ? `Done: ${lineOf(words)}  ${said}` : `Failed: ${said}`);
    this.rest.abort();
  }

  private async shell(words: Words): Promise<void> {
    this.isInShell = true;
    this.terminal.release();
    this.context.stdout.write(`${lineOf(words.slice(0, 4))}  (exit returns to top)\n`);
    const { code, said } = await this.execute(words, {});
    this.isInShell = false;
    if (!this.ended.signal.aborted) {
      const hint = code === 126 || code === 127 ? ' The image may have no sh.' : '';
      this.terminal.take();
      this.tell(code === 0 ? undefined : said || `The shell ended with code ${code}.${hint}`);
      this.rest.abort();
    }
  }

  private tell(notice: string | undefined): void {
    this.view = { ...this.view, notice };
    this.draw();
  }

  /** Runs a command in this process, on the same connection. @returns also its errors, unless `streams` takes them */
  private async execute(words: Words, streams: Partial<Context>): Promise<{ code: number; said: string }> {
    let said = '';
    const stderr = this.output((chunk) => {
      said = (said + Buffer.from(chunk).toString()).slice(0, MAX_NOTICE_LENGTH);
    });
    const context = { ...this.context, stderr, ...streams };
    // The daemon is chosen already, so `run` gets no environment to choose it from.
    const code = await run(words, { ...context, env: {}, context: () => context }).catch((error: unknown) => {
      context.stderr.write(messageOf(error));
      return 1;
    });
    return { code, said };
  }

  private output(take: (chunk: string | Uint8Array) => void): Output {
    const write = (chunk: string | Uint8Array): boolean => {
      take(chunk);
      return true;
    };
    return { ...this.terminal.size, isTTY: true, write, once: () => undefined };
  }
}

function lineOf(words: Words): string {
  return `skein ${words.join(' ')}`;
}
