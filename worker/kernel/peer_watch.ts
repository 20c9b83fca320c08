// Lets the kernel find out that the host at the other end of a TCP connection is gone. That host's kernel answers, so it
// costs the process there nothing, and a process that stands still keeps its connections.
import type { Socket } from 'node:net';
import { IP_PROTOCOL } from './ip_protocol.ts';
import { check, raw } from './libc.ts';
import { descriptorOf } from './socket_descriptor.ts';

const TCP_KEEPINTVL = 5;
const TCP_USER_TIMEOUT = 18;
const IDLE_MS = 2_000;
const PROBE_PERIOD_S = 1;
/** The connection fails when data or probes are not acknowledged for this long. */
const UNANSWERED_MS = 4_000;

/** @param socket connected, and not yet wrapped by TLS */
export function watchPeerHost(socket: Socket): void {
  const fd = descriptorOf(socket);
  const set = (name: number, value: number) => {
    const bytes = new Uint8Array(Int32Array.of(value).buffer);
    check(raw.setsockopt(fd, IP_PROTOCOL.tcp, name, bytes, bytes.length), 'setsockopt', 'TCP keepalive');
  };
  socket.setKeepAlive(true, IDLE_MS);
  set(TCP_KEEPINTVL, PROBE_PERIOD_S);
  set(TCP_USER_TIMEOUT, UNANSWERED_MS);
}
