// The descriptor behind one of Node's sockets, for options that Node does not offer.
import type { Socket } from 'node:net';

/** -1 if the socket has closed. Node has no public way to the descriptor. */
export function descriptorOf(socket: Socket): number {
  return (socket as { _handle?: { fd: number } | null })._handle?.fd ?? -1;
}
