// Opens listening unix sockets as plain descriptors, which Node does not offer. Another process can then get the descriptor
// and keep the socket open.
import { SkeinError } from '../../../shared/errors.ts';
import { check, raw } from '../../../shared/system_calls/libc.ts';

const AF_UNIX = 1;
const SOCK_STREAM = 1;
/** Non-blocking and closed on exec. */
const SOCK_FLAGS = 0o4000 | 0o2000000;
/** struct sockaddr_un: two bytes of family, then the path with its closing zero. */
const FAMILY_BYTES = 2;
const PATH_MAX_BYTES = 107;
/** Connections that wait for accept. Node uses the same number. */
const BACKLOG = 511;

/** struct sockaddr_un for a path. @throws SkeinError `path-too-long` */
export function unixAddress(path: string): Buffer {
  const bytes = Buffer.from(path);
  if (bytes.length > PATH_MAX_BYTES) {
    throw new SkeinError(
      'invalid',
      'path-too-long',
      `the path of a unix socket has at most ${PATH_MAX_BYTES} bytes: ${path}`,
    );
  }
  const address = Buffer.alloc(FAMILY_BYTES + bytes.length + 1);
  address.writeUInt16LE(AF_UNIX, 0);
  bytes.copy(address, FAMILY_BYTES);
  return address;
}

/**
 * Opens a listening stream socket. Nothing may exist at the path. Until its mode is changed, only its owner can connect.
 * @returns a descriptor that the caller must close, unless `net.Server.listen({ fd })` takes it over
 * @throws SkeinError with the errno's name: `EADDRINUSE`, `ENOENT` …
 */
export function listenUnix(path: string): number {
  const address = unixAddress(path);
  const descriptor = check(raw.socket(AF_UNIX, SOCK_STREAM | SOCK_FLAGS, 0), 'socket', path);
  // The kernel creates the file with mode 0777, less the mask.
  const before = process.umask(0o177);
  try {
    check(raw.bind(descriptor, address, address.length), 'bind', path);
    check(raw.listen(descriptor, BACKLOG), 'listen', path);
    return descriptor;
  } catch (error) {
    raw.close(descriptor);
    throw error;
  } finally {
    process.umask(before);
  }
}

/** The path of a bound unix socket. Empty for other sockets. */
export function boundPath(descriptor: number): string {
  const address = Buffer.alloc(FAMILY_BYTES + PATH_MAX_BYTES + 1);
  const length = Buffer.alloc(4);
  length.writeUInt32LE(address.length);
  check(raw.getsockname(descriptor, address, length), 'getsockname', `descriptor ${descriptor}`);
  const end = Math.min(length.readUInt32LE(), address.length);
  const path = address.toString('utf8', FAMILY_BYTES, end).replace(/\0.*$/s, '');
  return address.readUInt16LE(0) === AF_UNIX ? path : '';
}
