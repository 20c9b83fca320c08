// Connects to a unix socket of type SOCK_DGRAM, which Node does not support. journald and /dev/log are such sockets.
import type { Socket } from 'node:net';
import { check, raw } from '../../../shared/system_calls/libc.ts';
import { streamOn } from './packet_stream.ts';
import { unixAddress } from './unix_socket.ts';

const AF_UNIX = 1;
const SOCK_DGRAM = 2;
/** Non-blocking and closed on exec. */
const SOCK_FLAGS = 0o4000 | 0o2000000;

/**
 * Each write is one datagram. The caller must wait for a write before the next one, because Node joins writes that queue up.
 * @throws SkeinError with the errno's name. `EPROTOTYPE`: a stream socket is at the path.
 */
export function connectDatagrams(path: string): Socket {
  const address = unixAddress(path);
  const fd = check(raw.socket(AF_UNIX, SOCK_DGRAM | SOCK_FLAGS, 0), 'socket', path);
  try {
    check(raw.connect(fd, address, address.length), 'connect', path);
    return streamOn(fd, { readable: false, writable: true });
  } finally {
    raw.close(fd);
  }
}
