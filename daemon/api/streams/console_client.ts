// One client's connection to the streams of a process: output in Docker's frames unless the process has a terminal, and
// input until the client ends it or types the keys that detach. A client that takes nothing makes the process wait, for a
// bounded time. Knows nothing of HTTP, nor whether the process is a container's own or one more command.
import type { Duplex } from 'node:stream';
import { systemClock } from '../../../shared/clock.ts';
import type { Logger } from '../../../shared/log.ts';
import type { ContainerConsole } from '../../../worker/runtime/conmon/console.ts';
import { DetachKeys } from './detach_keys.ts';
import { frame } from './log_stream.ts';

/** A client that took nothing for so long is cut off: the process, which waits for it, goes on. */
const STALL_MS = 60_000;
/**
 * After the last byte the client closes its side; one that does not is cut off. Megabytes may still be on their way to a
 * slow reader, and no process waits for it.
 */
const LINGER_MS = 3_600_000;

export interface ConsoleClient {
  readonly connection: Duplex;
  readonly wants: { readonly stdin: boolean; readonly stdout: boolean; readonly stderr: boolean };
  /** The process has a terminal: its input has no end, and keys can detach the client. */
  readonly tty: boolean;
  readonly detachKeys: Buffer;
  /** Both outputs are told apart by frames. */
  readonly isFramed: boolean;
  /** What is input of the bytes that the client sends. */
  readonly input: (chunk: Buffer) => Buffer;
  /** When this client goes, the input stays as it is: it is somebody else's. */
  readonly leavesInput: boolean;
}

/** What was written goes out first. */
export function closeConnection(connection: Duplex): void {
  if (connection.destroyed) {
    return;
  }
  const timer = systemClock.after(LINGER_MS, () => connection.destroy());
  connection.once('close', () => timer.cancel());
  connection.end();
  connection.resume();
}

export interface OutputEvents {
  /** Is waited for before the client hears of the end. */
  readonly ended?: () => Promise<void>;
  /** The client is cut off for this reason. */
  readonly onCut?: (reason: string) => void;
}

export function sendOutput(
  { connection, wants, isFramed }: ConsoleClient,
  console: ContainerConsole,
  log: Logger,
  { ended = () => Promise.resolve(), onCut }: OutputEvents = {},
): void {
  let stalled: { cancel(): void } | undefined;
  /** The client finds the reason behind the output that it has not read yet. */
  const cutOff = (): void => {
    const reason = `the client read nothing for ${STALL_MS / 1000} seconds`;
    log.warn({ limitMs: STALL_MS }, 'an attached client took nothing and is cut off');
    onCut?.(reason);
    console.ignore();
    const words = Buffer.from(`the output is incomplete, because ${reason}\n`);
    // The second frame fails the client. `docker run` ignores that one once the container has ended.
    const frames = [frame('stderr', words), frame('system', Buffer.from('output was dropped'))];
    connection.write(isFramed ? Buffer.concat(frames) : words);
    closeConnection(connection);
  };
  console.listen({
    output: (stream, data) => {
      if (!wants[stream] || connection.destroyed) {
        return true;
      }
      const goesOn = connection.write(isFramed ? frame(stream, data) : data);
      if (!goesOn) {
        stalled ??= systemClock.after(STALL_MS, cutOff);
      }
      return goesOn;
    },
    end: () => {
      stalled?.cancel();
      const close = (): void => closeConnection(connection);
      ended().then(close, close);
    },
  });
  connection.on('drain', () => {
    stalled?.cancel();
    stalled = undefined;
    console.resume();
  });
  connection.once('close', () => stalled?.cancel());
}

export function sendInput(client: ConsoleClient, console: ContainerConsole): void {
  const { connection, wants, input, tty } = client;
  const keys = tty ? new DetachKeys(client.detachKeys) : undefined;
  // The end may be told while the last bytes are still on their way to the process.
  let writing = Promise.resolve();
  connection.on('data', (chunk: Buffer) => {
    const typed = input(chunk);
    if (!wants.stdin || typed.length === 0) {
      return;
    }
    const { passed, leaves } = keys?.take(typed) ?? { passed: typed, leaves: false };
    connection.pause();
    writing = console.write(passed).finally(() => {
      if (leaves) {
        closeConnection(connection);
      } else {
        connection.resume();
      }
    });
  });
  connection.on('end', () => {
    // A terminal has no end: another client may attach to it.
    if (wants.stdin && !tty) {
      writing.then(
        () => console.endInput(),
        () => undefined,
      );
    }
  });
  connection.once('close', () => {
    if (client.leavesInput) {
      console.ignore();
    } else {
      console.close();
    }
  });
  connection.resume();
}
