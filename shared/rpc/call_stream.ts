// What a served call needs of its HTTP/2 stream. The names are those of Node's streams, which serve the network.
// `local/` has the streams of the unix socket. They report a reset only by `close`, without `aborted`.
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from 'node:http2';

/** Call `resume` after adding the listeners. Unlike Node's streams, a local one does not start by itself. */
export interface ByteSource {
  on(event: 'data', listener: (chunk: Buffer) => void): unknown;
  pause(): unknown;
  resume(): unknown;
}

export interface ByteSink {
  /** @returns false when the writer should wait for `drain` */
  write(bytes: Uint8Array, onWritten?: () => void): boolean;
  cork(): void;
  uncork(): void;
  end(): unknown;
  once(event: 'drain' | 'close', listener: () => void): unknown;
  off(event: 'drain' | 'close', listener: () => void): unknown;
}

/** Without `endStream`, the stream asks for trailers after its last byte. */
export type ResponseOptions = { readonly endStream: true } | { readonly waitForTrailers: true };

export interface CallStream extends ByteSource, ByteSink {
  readonly headersSent: boolean;
  /** The reader has had the whole request. */
  readonly readableEnded: boolean;
  readonly closed: boolean;
  readonly destroyed: boolean;
  on(event: 'data', listener: (chunk: Buffer) => void): unknown;
  on(event: 'end' | 'wantTrailers' | 'aborted' | 'close', listener: () => void): unknown;
  respond(headers: OutgoingHttpHeaders, options: ResponseOptions): void;
  end(bytes?: Uint8Array): unknown;
  sendTrailers(headers: OutgoingHttpHeaders): void;
  destroy(): unknown;
}

export interface ConnectionHooks {
  /** Called with the headers of a call. Its messages are not read yet. */
  onCall(stream: CallStream, headers: IncomingHttpHeaders): void;
  onClosed(): void;
}

export interface ServedConnection {
  /** Lets the peer send BULK_WINDOW_BYTES before it waits for this side. Absent if it always may. */
  widen?(): void;
  /** Takes no more calls. Resolves when the running ones have ended and the peer has all answers. */
  close(): Promise<void>;
  /** Cuts it, with all its calls. */
  destroy(): void;
}
