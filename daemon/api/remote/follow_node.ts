// Posts long work to another node through a channel, and reads its lines of progress up to the result.
import { type IncomingMessage, request } from 'node:http';
import type { Duplex } from 'node:stream';
import type { WorkLine } from '../../../shared/api/backups.ts';
import { ERROR_CODE_HEADER } from '../../../shared/api/error_code.ts';
import { type ErrorOptions, SkeinError } from '../../../shared/errors.ts';
import { Fields } from '../../../shared/json_fields.ts';

/** Characters. The longest line lists all backups. */
const MAX_LINE_LENGTH = 4 * 1024 * 1024;

export interface Followed {
  readonly signal: AbortSignal;
  readonly tell: (line: Pick<WorkLine, 'Progress' | 'Note' | 'Ready'>) => void;
  /** Answers a node's line `Ready`. */
  readonly onReady?: () => Promise<unknown>;
}

/**
 * Ends the channel. The caller checks the result.
 * @throws SkeinError `node-work-failed` with the node's own words. An error is `retryable` only if the node was lost
 */
export async function followNode(
  channel: Duplex,
  path: string,
  body: unknown,
  { signal, tell, onReady }: Followed,
  moreHeaders: Readonly<Record<string, string>> = {},
): Promise<unknown> {
  try {
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      const headers = { ...moreHeaders, 'content-type': 'application/json' };
      channel.on('error', reject);
      request({ method: 'POST', path, headers, signal, createConnection: () => channel }, resolve)
        .on('error', reject)
        .end(JSON.stringify(body ?? {}));
    });
    // A node of 1.2.0 gives a code, and has refused the client's role.
    const refusal = answer.statusCode === 403 ? answer.headers[ERROR_CODE_HEADER] : undefined;
    if (answer.statusCode === 403 && refusal === undefined) {
      throw failed('backups need this release on the leader and on the nodes with data: upgrade them');
    }
    for await (const line of linesOf(answer)) {
      if (line.has('Result')) {
        return line.anything('Result');
      }
      if (line.has('error') || line.has('message')) {
        const message = line.string('error') || line.string('message');
        throw refusal === undefined ? failed(message) : new SkeinError('denied', String(refusal), message);
      }
      if (line.has('Ready')) {
        await onReady?.();
      } else {
        tell(line.has('Note') ? { Note: line.string('Note') } : { Progress: line.string('Progress') });
      }
    }
    throw failed('the node ended its answer before the work', { retryable: true });
  } catch (error) {
    signal.throwIfAborted();
    throw error instanceof SkeinError
      ? error
      : failed('the connection to the node broke before the work had ended', { retryable: true });
  } finally {
    channel.destroy();
  }
}

async function* linesOf(answer: IncomingMessage): AsyncGenerator<Fields> {
  const read = (line: string) => new Fields(JSON.parse(line), 'Line');
  let rest = '';
  for await (const chunk of answer.setEncoding('utf8')) {
    const lines = `${rest}${chunk}`.split('\n');
    rest = lines.pop() ?? '';
    if (rest.length > MAX_LINE_LENGTH) {
      throw failed('the node sent a line without an end');
    }
    yield* lines.map(read);
  }
  if (rest !== '') {
    yield read(rest);
  }
}

function failed(message: string, options?: ErrorOptions): SkeinError {
  return new SkeinError('conflict', 'node-work-failed', message, options);
}
