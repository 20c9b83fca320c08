// The multiplexed stream of the Engine API: frames of `[stream,0,0,0,length]` and that many bytes, where
// stream is 1 for stdout, 2 for stderr and 3 for why the daemon ends it. A task with a terminal sends bytes
// without frames.
import { CliError } from '../errors.ts';

export interface Chunk {
  readonly stream: 'stdout' | 'stderr';
  readonly data: Buffer;
}

const STDERR = 2;
const DAEMON = 3;
const HEADER_BYTES = 8;
/** Far above the longest part of a line that the daemon sends. Anything longer is not a frame. */
const FRAME_LIMIT_BYTES = 16 * 1024 * 1024;

/** @throws CliError when these are not frames, the last one is cut, or the daemon says why it ends them */
export async function* demultiplex(body: AsyncIterable<unknown>): AsyncGenerator<Chunk> {
  let pending: Buffer = Buffer.alloc(0);
  for await (const chunk of body) {
    const bytes = Buffer.isBuffer(chunk) ? chunk : Buffer.from(String(chunk));
    pending = pending.length === 0 ? bytes : Buffer.concat([pending, bytes]);
    let at = 0;
    while (pending.length - at >= HEADER_BYTES) {
      const length = frameLength(pending.subarray(at, at + HEADER_BYTES));
      if (pending.length - at - HEADER_BYTES < length) {
        break;
      }
      const start = at + HEADER_BYTES;
      const data = pending.subarray(start, start + length);
      if (pending[at] === DAEMON) {
        throw new CliError(`error from daemon in stream: ${data.toString('utf8').trimEnd()}`);
      }
      yield { stream: pending[at] === STDERR ? 'stderr' : 'stdout', data };
      at = start + length;
    }
    pending = pending.subarray(at);
  }
  if (pending.length > 0) {
    throw new CliError('the stream of logs was cut in the middle of a line: ask again');
  }
}

/** The lines of a task with a terminal. */
export async function* terminalLines(body: AsyncIterable<unknown>): AsyncGenerator<Chunk> {
  let pending: Buffer = Buffer.alloc(0);
  for await (const chunk of body) {
    pending = Buffer.concat([pending, Buffer.isBuffer(chunk) ? chunk : Buffer.from(String(chunk))]);
    for (let end = pending.indexOf('\n'); end !== -1; end = pending.indexOf('\n')) {
      yield { stream: 'stdout', data: pending.subarray(0, end + 1) };
      pending = pending.subarray(end + 1);
    }
    if (pending.length > FRAME_LIMIT_BYTES) {
      throw new CliError('the daemon did not send a stream of logs');
    }
  }
  if (pending.length > 0) {
    yield { stream: 'stdout', data: pending };
  }
}

function frameLength(header: Buffer): number {
  const length = header.readUInt32BE(4);
  if ((header[0] ?? 0) > 3 || header.readUIntBE(1, 3) !== 0 || length > FRAME_LIMIT_BYTES) {
    throw new CliError('the daemon did not send a stream of logs');
  }
  return length;
}
