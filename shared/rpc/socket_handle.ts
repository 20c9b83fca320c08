// `socket.pause()` stops the reads of neither TLS nor HTTP/2. That needs a handle which Node.js does not document.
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
