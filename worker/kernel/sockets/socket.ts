// Opens sockets inside a network namespace. A socket stays in the namespace in which it was made. So Node can use its
// descriptor from outside, by `bind({ fd })` or `listen({ fd })`.
import { isIPv4 } from 'node:net';
import { errnoName, kernelError } from '../../../shared/system_calls/errors.ts';
import {
  FILTER_PROGRAM_BYTES,
  check,
  lastErrno,
  raw,
  rawSetFilter,
} from '../../../shared/system_calls/libc.ts';
import { type NamespaceRef, inNamespace } from '../namespace.ts';

const AF_INET = 2;
const AF_INET6 = 10;
const SOCK_STREAM = 1;
const SOCK_DGRAM = 2;
/** Non-blocking, which libuv needs, and closed on exec. */
const SOCK_FLAGS = 0o4000 | 0o2000000;
const SOL_SOCKET = 1;
const SO_REUSEADDR = 2;
const IPPROTO_IPV6 = 41;
const IPV6_V6ONLY = 26;
/** Connections that wait for accept. Enough for the DNS resolver, which accepts at once. */
const BACKLOG = 128;

/**
 * Opens a bound UDP socket, or a listening TCP socket.
 * @param port 0 lets the kernel choose
 * @returns a descriptor that the caller must close, unless Node takes it over
 * @throws SkeinError with the errno's name: `EADDRINUSE`, `EADDRNOTAVAIL` (is `lo` up?) …
 */
export function openSocket(
  namespace: NamespaceRef,
  kind: 'udp' | 'tcp',
  address: string,
  port: number,
  { backlog = BACKLOG, ipv6Only = false } = {},
): number {
  return inNamespace(namespace, () => {
    const family = isIPv4(address) ? AF_INET : AF_INET6;
    const type = (kind === 'udp' ? SOCK_DGRAM : SOCK_STREAM) | SOCK_FLAGS;
    const fd = check(raw.socket(family, type, 0), 'socket', `${kind} ${address}`);
    try {
      if (kind === 'tcp') {
        check(
          raw.setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, new Uint8Array([1, 0, 0, 0]), 4),
          'setsockopt',
          'SO_REUSEADDR',
        );
      }
      if (ipv6Only) {
        check(
          raw.setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, new Uint8Array([1, 0, 0, 0]), 4),
          'setsockopt',
          'IPV6_V6ONLY',
        );
      }
      const socketAddress = encodeSocketAddress(address, port);
      check(raw.bind(fd, socketAddress, socketAddress.length), 'bind', `${address}:${port}/${kind}`);
      if (kind === 'tcp') {
        check(raw.listen(fd, backlog), 'listen', `${address}:${port}/${kind}`);
      }
      return fd;
    } catch (error) {
      raw.close(fd);
      throw error;
    }
  });
}

/**
 * Starts a TCP connection, for `new net.Socket({ fd })`. Node itself would make the socket at the next tick, when the thread
 * has left the namespace.
 * @returns a descriptor that the caller must close. A refused connection fails when it is read or written.
 */
export function connectSocket(namespace: NamespaceRef, address: string, port: number): number {
  return inNamespace(namespace, () => {
    const family = isIPv4(address) ? AF_INET : AF_INET6;
    const fd = check(raw.socket(family, SOCK_STREAM | SOCK_FLAGS, 0), 'socket', `tcp ${address}`);
    const target = encodeSocketAddress(address, port);
    if (raw.connect(fd, target, target.length) < 0 && errnoName(lastErrno()) !== 'EINPROGRESS') {
      const error = kernelError('connect', lastErrno(), `${address}:${port}`);
      raw.close(fd);
      throw error;
    }
    return fd;
  });
}

/** BPF_RET with 0, which drops every packet. */
const TAKE_NOTHING = Uint8Array.of(6, 0, 0, 0, 0, 0, 0, 0);
const SO_ATTACH_FILTER = 26;
const SO_DETACH_FILTER = 27;
const INSTRUCTION_BYTES = 8;

/** Makes the kernel drop all packets for the socket, without waking this process. */
export function muteSocket(fd: number): void {
  filterSocket(fd, TAKE_NOTHING);
}

/** @param filter a program in classic BPF (linux/filter.h) */
export function filterSocket(fd: number, filter: Uint8Array): void {
  const program = { len: filter.length / INSTRUCTION_BYTES, filter };
  const result = rawSetFilter(fd, SOL_SOCKET, SO_ATTACH_FILTER, program, FILTER_PROGRAM_BYTES);
  check(result, 'setsockopt', 'SO_ATTACH_FILTER');
}

/** Undoes `muteSocket`. Does nothing to a socket that is not muted. */
export function unmuteSocket(fd: number): void {
  const unused = new Uint8Array(4);
  const result = raw.setsockopt(fd, SOL_SOCKET, SO_DETACH_FILTER, unused, unused.length);
  if (result < 0 && errnoName(lastErrno()) !== 'ENOENT') {
    throw kernelError('setsockopt', lastErrno(), 'SO_DETACH_FILTER');
  }
}

/** struct sockaddr_in or sockaddr_in6 (flow and scope 0). */
export function encodeSocketAddress(address: string, port: number): Buffer {
  const bytes = addressBytes(address);
  const out = Buffer.alloc(bytes.length === 4 ? 16 : 28);
  out.writeUInt16LE(bytes.length === 4 ? AF_INET : AF_INET6, 0);
  out.writeUInt16BE(port, 2);
  out.set(bytes, bytes.length === 4 ? 4 : 8);
  return out;
}

/** The 4 or 16 bytes of an address in network byte order. Takes all addresses that `net.isIP` takes, except with a zone. */
export function addressBytes(address: string): Uint8Array {
  if (isIPv4(address)) {
    return Uint8Array.from(address.split('.'), Number);
  }
  const [head = '', tail] = address.split('::');
  const words = (part: string): number[] =>
    part === ''
      ? []
      : part.split(':').flatMap((word) => {
          if (isIPv4(word)) {
            const [a = 0, b = 0, c = 0, d = 0] = word.split('.').map(Number);
            return [a * 256 + b, c * 256 + d];
          }
          return [Number.parseInt(word, 16)];
        });
  const first = words(head);
  const last = tail === undefined ? [] : words(tail);
  const gap = tail === undefined ? 0 : 8 - first.length - last.length;
  const all = [...first, ...new Array<number>(Math.max(gap, 0)).fill(0), ...last];
  return Uint8Array.from(all.flatMap((word) => [word >> 8, word & 0xff]));
}
