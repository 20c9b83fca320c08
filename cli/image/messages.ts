// Progress of the daemon as lines of JSON (load, import, pull, push): drawn on a terminal, printed once elsewhere.
import { jsonLines } from '../client/json_lines.ts';
import type { Output } from '../context.ts';
import { CliError } from '../errors.ts';
import { oneLine, withColours } from '../format/controls.ts';
import { humanSize } from '../../shared/formats/units.ts';

export interface Message {
  readonly id?: string;
  readonly status?: string;
  readonly stream?: string;
  readonly error?: string;
  readonly errorDetail?: { readonly message?: string };
  readonly progressDetail?: { readonly current?: number; readonly total?: number };
  /** The result for programs. */
  readonly aux?: { readonly manifestPushedInsteadOfIndex?: boolean };
}

const BAR_WIDTH = 30;
const ONE_PLATFORM =
  'Only the image for one platform was pushed, because the others of its index are not on this host\n';

/** @throws CliError when the daemon reports an error on the way */
export async function showMessages(body: AsyncIterable<unknown>, out: Output, quiet = false): Promise<void> {
  const drawn: string[] = [];
  for await (const message of jsonLines<Message>(body)) {
    if (message.error !== undefined || message.errorDetail !== undefined) {
      throw new CliError(message.errorDetail?.message ?? message.error ?? 'the daemon reports an error');
    }
    if (!quiet) {
      showMessage(message, out, drawn);
    }
  }
}

/** @param drawn ids of the lines that can still be drawn again */
export function showMessage(message: Message, out: Output, drawn: string[]): void {
  if (message.stream !== undefined) {
    out.write(withColours(message.stream));
    drawn.length = 0;
    return;
  }
  if (message.aux !== undefined) {
    out.write(message.aux.manifestPushedInsteadOfIndex === true ? ONE_PLATFORM : '');
    return;
  }
  const { id, status = '', progressDetail: detail } = message;
  const text = id === undefined ? status : `${id}: ${status}`;
  if (id === undefined || out.isTTY !== true) {
    // Progress bars are noise in a file, so only the changes of state are printed.
    if (detail?.current === undefined) {
      out.write(`${text}\n`);
      drawn.length = 0;
    }
    return;
  }
  redraw(id, `${text}${bar(detail)}`, out, drawn);
}

function redraw(id: string, line: string, out: Output, drawn: string[]): void {
  const fitted = oneLine(line).slice(0, Math.max(1, (out.columns ?? 80) - 1));
  const at = drawn.indexOf(id);
  if (at === -1) {
    drawn.push(id);
    out.write(`${fitted}\n`);
    return;
  }
  const up = drawn.length - at;
  out.write(Buffer.from(`\u001b[${up}A\r\u001b[2K${fitted}\u001b[${up}B\r`));
}

function bar(detail: Message['progressDetail']): string {
  if (detail?.current === undefined) {
    return '';
  }
  const { current, total } = detail;
  if (total === undefined || total <= 0) {
    return ` ${humanSize(current)}`;
  }
  const filled = Math.min(BAR_WIDTH, Math.floor((current / total) * BAR_WIDTH));
  return ` [${`${'='.repeat(filled)}>`.padEnd(BAR_WIDTH + 1)}] ${humanSize(current)}/${humanSize(total)}`;
}
