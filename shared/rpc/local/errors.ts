// The error codes of HTTP/2 (RFC 9113, 7), and the error that ends a connection.

export const ERROR = {
  none: 0,
  protocol: 1,
  flowControl: 3,
  streamClosed: 5,
  frameSize: 6,
  refusedStream: 7,
  cancel: 8,
  compression: 9,
  calm: 11,
} as const;

/** The peer has broken the protocol. It gets the code and the message in a GOAWAY frame. */
export class ProtocolError extends Error {
  readonly code: number;

  constructor(code: keyof typeof ERROR, message: string) {
    super(message);
    this.code = ERROR[code];
  }
}
