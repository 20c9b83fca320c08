// Lets the kernel find out that the host at the other end of a TCP connection is gone. That host's kernel answers, so it
// costs the process there nothing, and a process that stands still keeps its connections.
import type { Socket } from 'node:net';
import type { Clock } from '../../../shared/clock.ts';
import { IP_PROTOCOL } from './ip_protocol.ts';
import { check, raw } from '../../../shared/system_calls/libc.ts';
import { descriptorOf } from './socket_descriptor.ts';

const TCP_KEEPINTVL = 5;
const TCP_INFO = 11;
const TCP_USER_TIMEOUT = 18;
const TCP_ESTABLISHED = 1;
const IDLE_MS = 2_000;
const PROBE_PERIOD_S = 1;
/** The connection fails when data or probes are not acknowledged for this long. */
const UNANSWERED_MS = 4_000;
/** Between two checks of the connection's state. Node.js gets as long to read the last bytes of one that has ended. */
const CHECK_MS = 1_000;

/** @param socket connected, and not yet wrapped by TLS */
export function watchPeerHost(socket: Socket, clock: Clock): void {
  const fd = descriptorOf(socket);
  const set = (name: number, value: number) => {
    const bytes = new Uint8Array(Int32Array.of(value).buffer);
    check(raw.setsockopt(fd, IP_PROTOCOL.tcp, name, bytes, bytes.length), 'setsockopt', 'TCP keepalive');
  };
  socket.setKeepAlive(true, IDLE_MS);
  set(TCP_KEEPINTVL, PROBE_PERIOD_S);
  set(TCP_USER_TIMEOUT, UNANSWERED_MS);
  destroyWhenEnded(socket, clock);
}

/**
 * HTTP/2 of Node.js can miss the end of a TLS connection, if it writes before it has read that end. Calls then wait for
 * the next ping to fail. A process does just that when it wakes from a freeze, because its timers run first.
 */
function destroyWhenEnded(socket: Socket, clock: Clock): void {
  const checkState = (): void => {
    timer = clock.after(CHECK_MS, isEstablished(socket) ? checkState : () => socket.destroy());
  };
  let timer = clock.after(CHECK_MS, checkState);
  socket.once('close', () => timer.cancel());
}

function isEstablished(socket: Socket): boolean {
  // The first byte of struct tcp_info.
  const state = new Uint8Array(1);
  const size = new Uint8Array(Uint32Array.of(state.length).buffer);
  const result = raw.getsockopt(descriptorOf(socket), IP_PROTOCOL.tcp, TCP_INFO, state, size);
  return result === 0 && state[0] === TCP_ESTABLISHED;
}
