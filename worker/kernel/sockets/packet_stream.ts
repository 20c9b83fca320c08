// Connects to a unix socket of type SOCK_SEQPACKET, which Node does not support. Node's streams then carry the packets: each
// chunk that is read or written is one packet.
import { Socket } from 'node:net';
import { errnoName, kernelError } from '../../../shared/system_calls/errors.ts';
import { check, lastErrno, raw } from '../../../shared/system_calls/libc.ts';
import { unixAddress } from './unix_socket.ts';

const AF_UNIX = 1;
const SOCK_STREAM = 1;
const SOCK_SEQPACKET = 5;
/** Non-blocking and closed on exec. */
const SOCK_FLAGS = 0o4000 | 0o2000000;
const O_CLOEXEC = 0o2000000;
const MSG_DONTWAIT = 0x40;
/** The kernel would cut longer packets. */
const PACKET_MAX_BYTES = 64 * 1024;

/** A connection. An error in one direction does not end the other one. */
export interface PacketStream {
  /** Emits packets as `data`, then `end` or `error`. */
  readonly input: Socket;
  /** Takes one packet at a time. */
  readonly output: Socket;
  /** The packets that the other side sent just before it closed. Must be called after `end` or `error` of the input. */
  rest(): readonly Buffer[];
  close(): void;
}

/**
 * @param path at most 107 bytes. Longer ones need a detour by `/proc/self/fd`.
 * @throws SkeinError with the errno's name: `ENOENT`, `ECONNREFUSED` …
 */
export function connectPackets(path: string): PacketStream {
  const address = unixAddress(path);
  const fd = check(raw.socket(AF_UNIX, SOCK_SEQPACKET | SOCK_FLAGS, 0), 'socket', path);
  try {
    check(raw.connect(fd, address, address.length), 'connect', path);
    return packetStream(fd);
  } catch (error) {
    raw.close(fd);
    throw error;
  }
}

function packetStream(fd: number): PacketStream {
  const input = streamOn(fd, { readable: true, writable: false });
  const output = streamOn(fd, { readable: false, writable: true });
  let isClosed = false;
  const close = (): void => {
    if (!isClosed) {
      isClosed = true;
      raw.close(fd);
      input.destroy();
      output.destroy();
    }
  };
  return { input, output, rest: () => (isClosed ? [] : drain(fd)), close };
}

/**
 * Makes a Node stream of any descriptor that can be polled. libuv checks the type of a descriptor when the stream is made, and
 * refuses unknown ones. So the stream is made with a plain socket, and `fd` then takes the socket's number. The stream has a
 * copy, and the caller must close `fd`.
 */
export function streamOn(
  fd: number,
  way: { readonly readable: boolean; readonly writable: boolean },
): Socket {
  const number = check(
    raw.socket(AF_UNIX, SOCK_STREAM | SOCK_FLAGS, 0),
    'socket',
    'place of a packet socket',
  );
  const socket = new Socket({ fd: number, ...way, allowHalfOpen: true });
  if (raw.dup3(fd, number, O_CLOEXEC) < 0) {
    const error = kernelError('dup3', lastErrno(), 'packet socket');
    socket.destroy();
    throw error;
  }
  return socket;
}

/** Reads what libuv left. It reports the end after a short read, and every packet is a short read. */
function drain(fd: number): readonly Buffer[] {
  const packets: Buffer[] = [];
  const buffer = Buffer.alloc(PACKET_MAX_BYTES);
  // The kernel's buffer bounds how many there are.
  for (;;) {
    const length = raw.recv(fd, buffer, buffer.length, MSG_DONTWAIT);
    if (length <= 0) {
      if (length < 0 && errnoName(lastErrno()) === 'EINTR') {
        continue;
      }
      return packets;
    }
    packets.push(Buffer.from(buffer.subarray(0, length)));
  }
}
