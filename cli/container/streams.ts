// Joins the streams of a container with those of the command. Without a terminal the daemon sends both outputs in frames of
// one connection: 8 bytes of header, then the data.
import type { Duplex } from 'node:stream';
import type { Context } from '../context.ts';
import { CliError } from '../errors.ts';
import { writePaced } from '../paced_write.ts';

const HEADER_BYTES = 8;
const LENGTH_AT = 4;
const STDOUT = 1;
const STDERR = 2;
/** The stream of the daemon's own errors. */
const SYSTEM = 3;
/** Docker's keys to leave a container running: ctrl-p, ctrl-q. */
const DETACH_KEYS = 'ctrl-p,ctrl-q';

export interface JoinOptions {
  readonly tty: boolean;
  readonly stdin: boolean;
  readonly detachKeys: string | undefined;
  /** The caller passes signals on to the container. Otherwise they end the connection, and the program goes on. */
  readonly passesSignals?: boolean;
}

/** @returns how the connection ended: by itself, because the user typed the keys to leave, or by a signal */
export async function joinStreams(
  context: Context,
  connection: Duplex,
  { tty, stdin: hasInput, detachKeys = DETACH_KEYS, passesSignals = false }: JoinOptions,
): Promise<'ended' | 'detached' | 'interrupted'> {
  const { stdin, setRawTerminal, onSignal } = context;
  const isRaw = tty && hasInput && stdin.isTTY === true;
  const keys = new KeySequence(detachKeys);
  let isDetached = false;
  const onInput = (chunk: Buffer | string): void => {
    const bytes = Buffer.from(chunk);
    isDetached ||= isRaw && keys.isTypedIn(bytes);
    // The daemon reads the keys too, and closes the connection.
    if (!connection.write(bytes)) {
      stdin.pause();
      connection.once('drain', () => stdin.resume());
    }
  };
  const onEnd = (): void => {
    connection.end();
  };
  let isInterrupted = false;
  const forget = onSignal((signal) => {
    if (signal !== 'SIGWINCH' && !passesSignals) {
      isInterrupted = true;
      connection.destroy();
    }
  });
  try {
    if (isRaw) {
      await setRawTerminal(true);
    }
    if (hasInput) {
      stdin.on('data', onInput);
      stdin.once('end', onEnd);
      stdin.resume();
    }
    await copyOutput(context, connection, tty ? (chunk) => [[STDOUT, chunk]] : splitFrames());
  } catch (error) {
    if (!isInterrupted) {
      throw error;
    }
  } finally {
    forget();
    if (hasInput) {
      stdin.off('data', onInput);
      stdin.off('end', onEnd);
      stdin.pause();
    }
    if (isRaw) {
      await setRawTerminal(false);
    }
  }
  if (isInterrupted) {
    return 'interrupted';
  }
  return isDetached ? 'detached' : 'ended';
}

type Part = readonly [stream: number, data: Buffer];
type Split = (chunk: Buffer) => readonly Part[];

async function copyOutput({ stdout, stderr }: Context, connection: Duplex, split: Split): Promise<void> {
  let failure = '';
  for await (const chunk of connection) {
    for (const [stream, data] of split(Buffer.from(chunk))) {
      if (stream === SYSTEM) {
        failure += data.toString();
      } else {
        await writePaced(stream === STDERR ? stderr : stdout, data);
      }
    }
  }
  if (failure !== '') {
    throw new CliError(`error from daemon in stream: ${failure.trimEnd()}`);
  }
}

/** Splits the connection's bytes into frames. A frame may come in several pieces. */
function splitFrames(): Split {
  let rest: Buffer = Buffer.alloc(0);
  let left = 0;
  let stream = STDOUT;
  return (chunk) => {
    const parts: Part[] = [];
    rest = Buffer.concat([rest, chunk]);
    while (rest.length > 0) {
      if (left === 0) {
        if (rest.length < HEADER_BYTES) {
          break;
        }
        stream = rest.readUInt8(0);
        left = rest.readUInt32BE(LENGTH_AT);
        rest = rest.subarray(HEADER_BYTES);
      } else {
        const data = rest.subarray(0, left);
        parts.push([stream, data]);
        left -= data.length;
        rest = rest.subarray(data.length);
      }
    }
    return parts;
  };
}

/** Looks for keys that are typed one after the other. */
class KeySequence {
  private readonly bytes: readonly number[];
  private found = 0;

  constructor(text: string) {
    this.bytes = text.split(',').map((key) => {
      const [, letter] = /^ctrl-([a-z@[\\\]^_])$/i.exec(key) ?? [];
      return letter === undefined ? key.charCodeAt(0) : letter.toUpperCase().charCodeAt(0) - 64;
    });
  }

  isTypedIn(input: Uint8Array): boolean {
    for (const byte of input) {
      this.found = byte === this.bytes[this.found] ? this.found + 1 : byte === this.bytes[0] ? 1 : 0;
      if (this.found === this.bytes.length) {
        return true;
      }
    }
    return false;
  }
}
