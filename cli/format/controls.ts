// Keeps control characters of names, labels and errors away from the terminal. Every string that a command writes is escaped.
// Bytes pass as they are: the output of containers, archives, and the command's own cursor movements.
import type { Output } from '../context.ts';

/** With the marks that reorder text. Tabs and line ends are harmless. */
const CONTROLS = /(?![\t\n]|\r\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;
const ESCAPE = '\u001b';
const COLOUR_OR_RETURN = new RegExp(`(${ESCAPE}\\[[\\d;]*m|\\r)`);

/** The escapes are JSON's, so JSON keeps its meaning. */
export function escaped(text: string): string {
  return text.replace(CONTROLS, (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** For a value in a table or in a line, which must not begin a column or a line of its own. */
export function oneLine(text: string): string {
  return escaped(text.replace(/\r?\n|\t/g, ' '));
}

/** Keeps colours and carriage returns, which the programs of a build use for their progress. */
export function withColours(text: string): Uint8Array {
  return Buffer.from(
    text
      .split(COLOUR_OR_RETURN)
      .map((part, at) => (at % 2 === 0 ? escaped(part) : part))
      .join(''),
  );
}

/** Writes the result of a user's template. A program gets exact values. A terminal gets colours if the template has some. */
export function writeFormatted(out: Output, template: string, text: string): void {
  if (out.isTTY === true) {
    out.write(/\[[\d;]+m/.test(template) ? withColours(text) : text);
  } else {
    out.write(Buffer.from(text));
  }
}

export class GuardedOutput implements Output {
  private readonly out: Output;

  constructor(out: Output) {
    this.out = out;
  }

  get isTTY(): boolean {
    return this.out.isTTY === true;
  }

  get columns(): number | undefined {
    return this.out.columns;
  }

  get rows(): number | undefined {
    return this.out.rows;
  }

  write(chunk: string | Uint8Array): boolean {
    return this.out.write(typeof chunk === 'string' ? escaped(chunk) : chunk);
  }

  once(event: 'drain', listener: () => void): unknown {
    return this.out.once(event, listener);
  }
}
