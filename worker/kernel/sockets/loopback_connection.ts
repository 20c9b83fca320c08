// Connects to a port on the loopback address of another network namespace. Node's own sockets belong to the daemon's.
import type { Socket } from 'node:net';
import { poll } from '../../../shared/async/poll.ts';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { errnoName, kernelError } from '../../../shared/system_calls/errors.ts';
import { check, lastErrno, raw } from '../../../shared/system_calls/libc.ts';
import { inNamespace, type NamespaceRef } from '../namespace.ts';
import { streamOn } from './packet_stream.ts';

const AF_INET = 2;
const SOCK_STREAM = 1;
/** Non-blocking and closed on exec. */
const SOCK_FLAGS = 0o4000 | 0o2000000;
/** struct sockaddr_in: family, port, address, and eight bytes of padding. */
const ADDRESS_BYTES = 16;

/** On loopback the answer comes within microseconds. A listener with a full queue may take longer. */
const CONNECT_LIMIT_MS = 3_000;
const ASK_AGAIN_MS = 2;

/** @throws SkeinError `ECONNREFUSED` when nobody listens, `ETIMEDOUT` */
export async function connectLoopback(
  { clock }: { readonly clock: Clock },
  namespace: NamespaceRef,
  port: number,
): Promise<Socket> {
  const address = Buffer.alloc(ADDRESS_BYTES);
  address.writeUInt16LE(AF_INET, 0);
  address.writeUInt16BE(port, 2);
  address.set([127, 0, 0, 1], 4);
  const what = `port ${port}`;
  const fd = inNamespace(namespace, () =>
    check(raw.socket(AF_INET, SOCK_STREAM | SOCK_FLAGS, 0), 'socket', what),
  );
  try {
    // Calling connect again tells how far the first call got: the daemon must not wait in it.
    const isConnected = await poll({ clock, everyMs: ASK_AGAIN_MS, limitMs: CONNECT_LIMIT_MS }, () => {
      if (raw.connect(fd, address, address.length) === 0) {
        return true;
      }
      const errno = lastErrno();
      switch (errnoName(errno)) {
        case 'EISCONN':
          return true;
        case 'EINPROGRESS':
        case 'EALREADY':
          return undefined;
        default:
          throw kernelError('connect', errno, what);
      }
    });
    if (isConnected !== true) {
      throw new SkeinError('timeout', 'ETIMEDOUT', `${what} did not answer within ${CONNECT_LIMIT_MS} ms`);
    }
    return streamOn(fd, { readable: true, writable: true });
  } finally {
    raw.close(fd);
  }
}
