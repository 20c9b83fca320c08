// The handle of a socket, which Node.js does not document. Only it has the descriptor, and only it stops the reads of
// TLS and HTTP/2. `socket.pause()` does not.
import type { Duplex } from 'node:stream';

interface Handle {
  readonly fd?: number;
  /** Bytes that the kernel has not taken yet. */
  readonly writeQueueSize?: number;
  readStop?(): void;
  readStart?(): void;
}

/** A closed socket has none. */
export function handleOf(socket: Duplex): Handle | null | undefined {
  return Reflect.get(socket, '_handle');
}

/** -1 if the socket has closed. */
export function descriptorOf(socket: Duplex): number {
  return handleOf(socket)?.fd ?? -1;
}
