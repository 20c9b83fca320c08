// The file descriptor of a socket, for the options that Node.js does not offer: SO_PEERCRED and TCP_USER_TIMEOUT.
// Node.js has no public way to it. This is the only use of a private handle, and it only reads.
import type { Socket } from 'node:net';

/** -1 if the socket has closed. */
export function descriptorOf(socket: Socket): number {
  const handle: { readonly fd?: number } | null | undefined = Reflect.get(socket, '_handle');
  return handle?.fd ?? -1;
}
