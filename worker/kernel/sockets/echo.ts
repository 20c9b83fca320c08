// Pings many addresses at once from inside a network namespace (ICMP echo, RFC 792). The socket never blocks. This polls it,
// which is cheap enough, because answers take milliseconds and pings are rare.
import type { Clock } from '../../../shared/clock.ts';
import { IP_PROTOCOL } from './ip_protocol.ts';
import { check, raw } from '../../../shared/system_calls/libc.ts';
import { type NamespaceRef, inNamespace } from '../namespace.ts';
import { encodeSocketAddress } from './socket.ts';

/** Requests to each address, because a bad link may lose one. */
const TRIES = 3;
const TRY_MS = 300;
/** Pause between two polls of the socket. */
const LOOK_MS = 5;
/** Requests between two polls. Their answers fit into the receive buffer. */
const BATCH_MAX = 128;

const AF_INET = 2;
/** SOCK_RAW, non-blocking, closed on exec. */
const SOCK_RAW_FLAGS = 3 | 0o4000 | 0o2000000;
const ECHO_REQUEST = 8;
const ECHO_REPLY = 0;
/** Marks our requests, because others may ping in the same namespace. */
const IDENTIFIER = 0x5300;
const HEADER_BYTES = 8;
const IP_HEADER_BYTES = 20;
export const SMALL_ECHO_BYTES = 60;
const RECEIVE_BYTES = 2048;
/** Offsets in an IPv4 header. */
const LENGTH_AT = 2;
const SOURCE_AT = 12;

/**
 * Returns the round-trip time of each target in ms. Silent targets are missing.
 * @param source the address in the namespace that the requests come from
 * @param bytes size of each request and answer, with its IP header
 */
export async function roundTrips(
  clock: Clock,
  namespace: NamespaceRef,
  source: string,
  targets: readonly string[],
  bytes = SMALL_ECHO_BYTES,
): Promise<ReadonlyMap<string, number>> {
  const trips = new Map<string, number>();
  if (targets.length === 0) {
    return trips;
  }
  const sent = new Map<string, number>();
  const echo = new Echo(namespace, source, bytes);
  const look = async (): Promise<void> => {
    for (const address of echo.takeAnswers()) {
      const start = sent.get(address);
      if (start !== undefined && !trips.has(address)) {
        trips.set(address, clock.monotonic() - start);
      }
    }
    if (trips.size < targets.length) {
      await clock.sleep(LOOK_MS);
    }
  };
  try {
    for (let attempt = 1; attempt <= TRIES && trips.size < targets.length; attempt += 1) {
      const silent = targets.filter((target) => !trips.has(target));
      for (let first = 0; first < silent.length; first += BATCH_MAX) {
        for (const target of silent.slice(first, first + BATCH_MAX)) {
          sent.set(target, clock.monotonic());
          echo.send(target, attempt);
        }
        await look();
      }
      const end = clock.monotonic() + TRY_MS;
      while (trips.size < targets.length && clock.monotonic() < end) {
        await look();
      }
    }
    return trips;
  } finally {
    echo.close();
  }
}

class Echo {
  private readonly fd: number;
  private readonly bytes: number;
  private readonly buffer = Buffer.alloc(RECEIVE_BYTES);

  constructor(namespace: NamespaceRef, source: string, bytes: number) {
    this.bytes = bytes;
    this.fd = inNamespace(namespace, () =>
      check(raw.socket(AF_INET, SOCK_RAW_FLAGS, IP_PROTOCOL.icmp), 'socket', 'icmp'),
    );
    const address = encodeSocketAddress(source, 0);
    try {
      check(raw.bind(this.fd, address, address.length), 'bind', `icmp ${source}`);
    } catch (error) {
      raw.close(this.fd);
      throw error;
    }
  }

  /** Ignores errors. The kernel may refuse the packet, e.g. if the network is encrypted and has no key. */
  send(target: string, sequence: number): void {
    const packet = Buffer.alloc(this.bytes - IP_HEADER_BYTES);
    packet.writeUInt8(ECHO_REQUEST, 0);
    packet.writeUInt16BE(IDENTIFIER, 4);
    packet.writeUInt16BE(sequence, 6);
    // The payload is zeros, which add nothing to the sum.
    packet.writeUInt16BE(checksum(packet.subarray(0, HEADER_BYTES)), 2);
    const address = encodeSocketAddress(target, 0);
    raw.sendto(this.fd, packet, packet.length, 0, address, address.length);
  }

  /** The targets that have answered since the last call. */
  takeAnswers(): string[] {
    const answered: string[] = [];
    while (true) {
      const length = raw.recv(this.fd, this.buffer, this.buffer.length, 0);
      if (length <= 0) {
        return answered;
      }
      const at = (this.buffer.readUInt8(0) & 0x0f) * 4;
      const isWhole = length >= at + HEADER_BYTES;
      if (
        isWhole &&
        this.buffer.readUInt16BE(LENGTH_AT) === this.bytes &&
        this.buffer.readUInt8(at) === ECHO_REPLY &&
        this.buffer.readUInt16BE(at + 4) === IDENTIFIER
      ) {
        answered.push(this.buffer.subarray(SOURCE_AT, SOURCE_AT + 4).join('.'));
      }
    }
  }

  close(): void {
    raw.close(this.fd);
  }
}

/** The Internet checksum (RFC 1071). */
function checksum(packet: Buffer): number {
  let sum = 0;
  for (let at = 0; at < packet.length; at += 2) {
    sum += packet.readUInt16BE(at);
  }
  while (sum > 0xffff) {
    sum = (sum & 0xffff) + (sum >>> 16);
  }
  return ~sum & 0xffff;
}
