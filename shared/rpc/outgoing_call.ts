// One call as its caller sees it on HTTP/2: messages out, messages and a status in ("gRPC over HTTP2", the protocol's own
// description). It knows frames and trailers, not what the bytes mean.
import { type ClientHttp2Stream, constants, type IncomingHttpHeaders } from 'node:http2';
import { connectionLost } from './errors.ts';
import { Inbox } from './inbox.ts';
import { MAX_ANSWER_BYTES } from './limits.ts';
import { MessageReader, UNCOUNTED } from './message_reader.ts';
import { errorOfStatus } from './status.ts';

const ANSWER_LIMITS = { maxMessageBytes: MAX_ANSWER_BYTES, firstBytes: MAX_ANSWER_BYTES };

export class OutgoingCall {
  /** Takes the framed messages of the caller. */
  readonly stream: ClientHttp2Stream;
  readonly answers: Inbox;
  private readonly address: string;
  private readonly reset: AbortController | undefined;
  private readonly reader = new MessageReader({ budget: UNCOUNTED }, ANSWER_LIMITS);
  private status: IncomingHttpHeaders | undefined;

  /**
   * @param address names the server in errors
   * @param reset resets a stream whose request goes on. `close` of Node 20 would first tell the server that it is complete
   */
  constructor(stream: ClientHttp2Stream, address: string, reset?: AbortController) {
    this.reset = reset;
    this.stream = stream;
    this.address = address;
    this.answers = new Inbox(stream, this.reader);
    stream.on('response', (headers) => {
      // A call that is refused at once has its status in the headers, and no messages.
      if ('grpc-status' in headers) {
        this.status = headers;
        this.answers.end(headers['grpc-status'] === '0' ? undefined : errorOfStatus(headers, address));
      }
    });
    stream.on('trailers', (trailers) => this.noteStatus(trailers));
    stream.on('end', () => (this.status === undefined ? setImmediate(() => this.settle()) : this.settle()));
    stream.on('close', () => this.settle());
    // `close` follows.
    stream.on('error', () => undefined);
  }

  /** Must be called at the end of every call. The server takes a call without a status as cancelled. */
  leave(): void {
    const { stream } = this;
    if (this.status === undefined) {
      this.reset?.abort();
      stream.close(constants.NGHTTP2_CANCEL);
    } else if (!stream.writableEnded && !stream.destroyed) {
      // Servers limit how many streams a client may reset.
      stream.end();
    }
    this.answers.end();
    stream.resume();
  }

  private noteStatus(status: IncomingHttpHeaders): void {
    this.status = status;
    // All messages have arrived. Read them now, because a closing connection drops unread ones.
    this.stream.on('pause', () => this.stream.resume()).resume();
  }

  private settle(): void {
    const { status, stream, address } = this;
    if (this.answers.hasEnded) {
      return;
    }
    if (status !== undefined && status['grpc-status'] !== '0') {
      this.answers.end(errorOfStatus(status, address));
    } else if (status !== undefined && stream.readableEnded && !this.reader.isWithin) {
      this.answers.end();
    } else {
      this.answers.end(connectionLost(address, 'the call ended without its answer'));
    }
  }
}
