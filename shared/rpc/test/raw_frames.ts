// For tests: frames of HTTP/2 as a client would send them, or as no client should.
import { FLAG, FRAME } from '../local/frames.ts';
import { headerBlock } from '../local/header_block.ts';

export const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

export function frame(
  type: number,
  flags: number,
  streamId: number,
  ...parts: readonly Uint8Array[]
): Buffer {
  const payload = Buffer.concat(parts);
  return Buffer.concat([number(payload.length * 256 + type), Buffer.of(flags), number(streamId), payload]);
}

export function number(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

export function callHeaders(path: string): Buffer {
  return headerBlock({ ':path': path, 'content-type': 'application/grpc' });
}

export function openCall(streamId: number, path: string): Buffer {
  return frame(FRAME.headers, FLAG.endHeaders, streamId, callHeaders(path));
}

/** Sets the window of all streams. */
export function windowSetting(bytes: number): Buffer {
  return frame(FRAME.settings, 0, 0, Buffer.of(0, 4), number(bytes));
}
