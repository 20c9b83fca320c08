// Takes a connection out of HTTP: from then on its bytes are a container's streams. Docker does so for clients that ask for
// an upgrade, and for those that do not. The body of the request never gets into the streams.
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';

/** Answers the request with this content type, and returns how the streams travel. */
export type Answer = (contentType: string) => {
  readonly connection: Duplex;
  /** Returns the part of the client's bytes that is input. */
  readonly input: (chunk: Buffer) => Buffer;
  /** False where the connection cannot tell stdout from stderr by frames. */
  readonly hasFrames: boolean;
};

/** The end of an empty body that a client sends in chunks. */
const EMPTY_CHUNKED = Buffer.from('0\r\n\r\n');

/** How often a client that has ended its input is checked. */
const PROBE_MS = 5_000;

/** What Node passes to a listener for `upgrade`. */
interface Upgrade {
  readonly request: IncomingMessage;
  readonly socket: Duplex;
  readonly head: Buffer;
}

/** For a client that asked for an upgrade. */
export function answerUpgrade(upgrade: Upgrade): Answer {
  return (contentType) => {
    const { connection, input } = takeUpgraded(upgrade);
    connection.pause();
    connection.write(
      `HTTP/1.1 101 UPGRADED\r\nContent-Type: ${contentType}\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n`,
    );
    return { connection, input, hasFrames: true };
  };
}

/** For a client that asked for no upgrade. @param socket from `takeConnection` */
export function answerPlainly(socket: Duplex): Answer {
  return (contentType) => {
    socket.write(`HTTP/1.1 200 OK\r\nContent-Type: ${contentType}\r\n\r\n`);
    return { connection: socket, input: (chunk) => chunk, hasFrames: true };
  };
}

/**
 * The connection of a request without an upgrade, after its body has been read. Node keeps its listeners on such a
 * connection, so they are removed. The next listener for `data` gets what comes from now on.
 */
export function takeConnection({ socket }: IncomingMessage): Duplex {
  for (const event of ['data', 'end', 'drain', 'timeout']) {
    socket.removeAllListeners(event);
  }
  // The channel of a manager is a plain stream, without time-outs.
  socket.setTimeout?.(0);
  return socket;
}

/**
 * Closes the connection of a client that has died. It looks like one that has only ended its input, until something is
 * written, and a container may be silent for ever. An empty write fails on a unix socket whose peer is gone.
 */
export function noticeDeath(connection: Duplex): void {
  const probe = (): void => {
    if (connection.destroyed) {
      return;
    }
    if (connection.readableEnded && connection.writable && connection.writableLength === 0) {
      connection.write('');
    }
    timer = systemClock.after(PROBE_MS, probe);
  };
  let timer = systemClock.after(PROBE_MS, probe);
  connection.once('close', () => timer.cancel());
}

/**
 * The connection after an upgrade, and a function that drops the request's body from its bytes. dockerode and others
 * send a body. Up to version 24 Node leaves it in the connection, later versions leave it in the request.
 */
export function takeUpgraded({ request, socket, head }: Upgrade): {
  readonly connection: Duplex;
  readonly input: (chunk: Buffer) => Buffer;
} {
  const isChunked = request.headers['transfer-encoding'] !== undefined;
  const isReadByNode = !request.complete || request.readableLength > 0;
  if (isReadByNode && (!isChunked || request.readableLength > 0)) {
    request.resume();
    socket.unshift(head);
    return { connection: socket, input: (chunk) => chunk };
  }
  // Some clients announce chunks and send plain input. Node would end such a connection, so it must not read the chunks.
  const connection = isReadByNode ? takeConnection(request) : socket;
  if (connection !== socket) {
    // Node's wrapper repeats the errors of the connection.
    socket.on('error', () => undefined);
  }
  connection.unshift(head);
  return { connection, input: withoutBody(request, isChunked) };
}

function withoutBody(request: IncomingMessage, isChunked: boolean): (chunk: Buffer) => Buffer {
  let left = isChunked ? EMPTY_CHUNKED.length : Number(request.headers['content-length'] ?? 0);
  return (chunk) => {
    // Plain input, although the client announced chunks.
    if (isChunked && left === EMPTY_CHUNKED.length && !chunk.subarray(0, left).equals(EMPTY_CHUNKED)) {
      left = 0;
    }
    const dropped = Math.min(left, chunk.length);
    left -= dropped;
    return chunk.subarray(dropped);
  };
}

/** Options of a command are some hundred bytes. */
const UPGRADE_BODY_MAX_BYTES = 64 * 1024;

/**
 * The body of an upgrade request, whole. What follows it stays in the connection.
 * @throws SkeinError `bad-body` when it is too large, or ends early
 */
export async function readUpgradeBody(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
): Promise<string> {
  if (!request.complete || request.readableLength > 0) {
    socket.unshift(head);
    const chunks: Buffer[] = [];
    for await (const chunk of request) {
      chunks.push(chunk);
      requireSmall(Buffer.concat(chunks).length);
    }
    return Buffer.concat(chunks).toString();
  }
  if (request.headers['transfer-encoding'] !== undefined) {
    throw badBody('send it with a Content-Length');
  }
  const length = Number(request.headers['content-length'] ?? 0);
  requireSmall(length);
  let read = head;
  while (read.length < length) {
    const chunk = await nextChunk(socket);
    read = Buffer.concat([read, chunk]);
  }
  if (read.length > length) {
    socket.unshift(read.subarray(length));
  }
  return read.subarray(0, length).toString();
}

function nextChunk(socket: Duplex): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const settle = (chunk?: Buffer): void => {
      socket.pause();
      socket.off('data', settle).off('close', settle);
      if (chunk === undefined) {
        reject(badBody('it ended early'));
      } else {
        resolve(chunk);
      }
    };
    socket.once('data', settle).once('close', settle);
  });
}

function requireSmall(length: number): void {
  if (!(length <= UPGRADE_BODY_MAX_BYTES)) {
    throw badBody(`it has more than ${UPGRADE_BODY_MAX_BYTES} bytes`);
  }
}

function badBody(problem: string): SkeinError {
  return new SkeinError('invalid', 'bad-body', `the body of the request cannot be read: ${problem}`);
}
