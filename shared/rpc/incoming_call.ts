// One call as HTTP/2 brings it: its messages in, its messages and its status out ("gRPC over HTTP2", the protocol's
// own description). It knows streams, frames and trailers, not who calls and not what the bytes mean.
import type { OutgoingHttpHeaders } from 'node:http2';
import type { ByteSink, CallStream } from './call_stream.ts';
import { cancelled, messageTooLarge, requestIncomplete } from './errors.ts';
import { Inbox } from './inbox.ts';
import { MAX_ANSWER_BYTES } from './limits.ts';
import { MessageReader, PREFIX_BYTES, UNCOPIED_BYTES } from './message_reader.ts';
import type { Admission } from './quota.ts';
import type { StatusWithTrailer } from './status.ts';

const HTTP_OK = 200;
const HTTP_UNSUPPORTED_MEDIA_TYPE = 415;
const CONTENT_TYPE = 'application/grpc';
const RESPONSE_HEADERS = { ':status': HTTP_OK, 'content-type': CONTENT_TYPE } as const;
/** gRPC has no use for the date, and both ends would spend time on it. */
const WITH_TRAILERS = { waitForTrailers: true, sendDate: false } as const;
const LAST = { endStream: true } as const;
const OK_TRAILERS: OutgoingHttpHeaders = { 'grpc-status': '0' };

export class IncomingCall {
  private readonly stream: CallStream;
  private readonly reader: MessageReader;
  private state: 'open' | 'answered' | 'cancelled' = 'open';
  private trailers = OK_TRAILERS;
  private cancelListener: (() => void) | undefined;

  /** Takes a stream of which nothing was read yet; gives the admission back when nothing is left of the stream. */
  constructor(stream: CallStream, admission: Admission) {
    this.stream = stream;
    this.reader = new MessageReader(admission, admission);
    stream.on('wantTrailers', () => {
      stream.sendTrailers(this.trailers);
      hangUp(stream);
    });
    // A stream that was reset gets `end` before `close`. That must not look like the end of the request.
    stream.on('aborted', () => this.cancel());
    stream.on('close', () => {
      this.reader.release();
      admission.leave();
      this.cancel();
    });
  }

  /** The caller went away before it had its status. */
  get cancelled(): boolean {
    return this.state === 'cancelled';
  }

  /** Tells one listener, once, when the caller goes away before it has its status. */
  onCancelled(listener: () => void): void {
    this.cancelListener = listener;
  }

  // ---- in ----

  /**
   * For a call with one message: gives it once the caller has said that it was all, or tells what is wrong. The message
   * counts against the caller until the call ends: one who never says that it was all would have any number kept.
   */
  receiveOne(onMessage: (bytes: Buffer) => void, onFailure: (error: unknown) => void): void {
    let message: Buffer | undefined;
    this.stream.on('data', (chunk: Buffer) => {
      if (this.state !== 'open') {
        return;
      }
      try {
        for (const next of this.reader.write(chunk)) {
          if (message !== undefined) {
            throw requestIncomplete('has more than its one message');
          }
          message = next;
        }
      } catch (error) {
        onFailure(error);
      }
    });
    this.stream.on('end', () => {
      // A stream that was reset ends too, in the middle of anything.
      if (this.isLive()) {
        if (message === undefined || this.reader.isWithin) {
          onFailure(requestIncomplete('ends before its message is whole'));
        } else {
          onMessage(message);
        }
      }
    });
    this.stream.resume();
  }

  /** For a call with many messages: reads no faster than they are taken. Call it once. */
  messages(): Inbox {
    const { stream, reader } = this;
    const inbox = new Inbox(stream, reader);
    const onClose = () => inbox.end(cancelled());
    const onEnd = () =>
      this.cancelled
        ? onClose()
        : inbox.end(reader.isWithin ? requestIncomplete('ends within a message') : undefined);
    stream.on('end', onEnd);
    stream.on('close', onClose);
    if (stream.readableEnded || stream.destroyed) {
      (stream.readableEnded ? onEnd : onClose)();
    }
    stream.resume();
    return inbox;
  }

  // ---- out ----

  /** Sends the only answer and status OK. Throws `message-too-large`. */
  answer(message: Buffer): void {
    const bytes = framed(message);
    if (this.isLive()) {
      this.stream.respond(RESPONSE_HEADERS, WITH_TRAILERS);
      this.stream.end(bytes);
      this.state = 'answered';
    }
  }

  /**
   * For a call with many answers: returns the stream for the answers, each `framed`. End it and call `finish` when
   * all went well.
   */
  open(): ByteSink {
    if (this.isLive()) {
      this.stream.respond(RESPONSE_HEADERS, WITH_TRAILERS);
    }
    return this.stream;
  }

  /** All answers are written. */
  finish(): void {
    this.state = 'answered';
  }

  /** Ends the call with a status that says why. */
  refuse(status: StatusWithTrailer): void {
    if (!this.isLive()) {
      return;
    }
    if (this.stream.headersSent) {
      this.trailers = trailersOf(status);
      this.stream.end();
    } else {
      turnAway(this.stream, status);
    }
    this.state = 'answered';
  }

  private cancel(): void {
    if (this.state === 'open') {
      this.state = 'cancelled';
      this.cancelListener?.();
    }
  }

  /** True while the caller can still get an answer. */
  private isLive(): boolean {
    return this.state === 'open' && !this.stream.closed && !this.stream.destroyed;
  }
}

/** Adds the frame of gRPC to a message. Throws `message-too-large`. */
export function framed(message: Buffer): Buffer {
  return Buffer.concat([prefixOf(message.length), message]);
}

/** As `framed`, for a message in parts. A large one is not copied. */
export function framedParts(parts: readonly Uint8Array[]): readonly Uint8Array[] {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  const all = [prefixOf(length), ...parts];
  return length < UNCOPIED_BYTES ? [Buffer.concat(all)] : all;
}

function prefixOf(length: number): Buffer {
  if (length > MAX_ANSWER_BYTES) {
    throw messageTooLarge(`the answer has ${length} bytes, at most ${MAX_ANSWER_BYTES} can be sent`);
  }
  const bytes = Buffer.allocUnsafe(PREFIX_BYTES);
  bytes[0] = 0;
  bytes.writeUInt32BE(length, 1);
  return bytes;
}

/** True for a gRPC call. Other requests get an HTTP error. */
export function isGrpc(stream: CallStream, contentType: string | undefined): boolean {
  const is = contentType?.startsWith(CONTENT_TYPE) === true;
  if (!is) {
    stream.respond({ ':status': HTTP_UNSUPPORTED_MEDIA_TYPE }, LAST);
    hangUp(stream);
  }
  return is;
}

/** Refuses a call. */
export function turnAway(stream: CallStream, status: StatusWithTrailer): void {
  stream.respond({ ...RESPONSE_HEADERS, ...trailersOf(status) }, LAST);
  hangUp(stream);
}

/**
 * Closes the stream without waiting for the rest of the request (RFC 9113, 8.1). Otherwise a caller that does not
 * end its request could keep the stream and its memory for as long as the connection.
 */
function hangUp(stream: CallStream): void {
  if (!stream.readableEnded) {
    // Node sends trailers in the next turn; this comes after them.
    setImmediate(() => stream.destroy());
  }
}

function trailersOf({ code, details, trailer }: StatusWithTrailer): OutgoingHttpHeaders {
  return { 'grpc-status': String(code), 'grpc-message': encodeURI(details), ...trailer };
}
