// Asks single neighbours on one link whether they have an address, or a route to it (ARP, RFC 826). The socket never blocks.
// Answers wait in the kernel until the caller takes them.
import { close } from 'node:fs';
import { promisify } from 'node:util';
import { check, raw } from '../../../shared/system_calls/libc.ts';
import { type NamespaceRef, inNamespace } from '../namespace.ts';
import { addressBytes, filterSocket } from './socket.ts';

const AF_PACKET = 17;
/** SOCK_DGRAM, so the kernel adds and removes the Ethernet header. Non-blocking, closed on exec. */
const SOCK_FLAGS = 2 | 0o4000 | 0o2000000;
const ETH_P_ARP = 0x0806;
const SOL_SOCKET = 1;
const SO_SNDBUFFORCE = 32;
const SO_RCVBUFFORCE = 33;
/** Room for 256 packets, even if a driver counts a page for each. The kernel takes memory only for packets that wait. */
const BUFFER_BYTES = 1 << 20;

/** Ethernet, IPv4, the lengths of their addresses, and the operation "request". */
const REQUEST_HEAD = Uint8Array.of(0, 1, 8, 0, 6, 4, 0, 1);
const PACKET_BYTES = 28;
const SENDER_MAC_AT = 8;
const SENDER_ADDRESS_AT = 14;
const TARGET_MAC_AT = 18;
const TARGET_ADDRESS_AT = 24;
/** Classic BPF that takes only replies, so that the requests of others cannot fill the buffer. */
const ONLY_REPLIES = Uint8Array.from(
  [
    [0x28, 0, 0, 0, 6, 0, 0, 0], // load the operation
    [0x15, 0, 0, 1, 2, 0, 0, 0], // skip one instruction unless it is "reply"
    [0x06, 0, 0, 0, PACKET_BYTES, 0, 0, 0], // take the packet
    [0x06, 0, 0, 0, 0, 0, 0, 0], // drop it
  ].flat(),
);

export interface Neighbour {
  readonly mac: string;
  /** IPv4. */
  readonly address: string;
}

export class ArpSocket {
  private readonly fd: number;
  private readonly linkIndex: number;
  private readonly request = Buffer.alloc(PACKET_BYTES);

  /** @param own the sender of all requests */
  constructor(namespace: NamespaceRef, linkIndex: number, own: Neighbour) {
    this.linkIndex = linkIndex;
    this.request.set(REQUEST_HEAD);
    this.request.set(macBytes(own.mac), SENDER_MAC_AT);
    this.request.set(addressBytes(own.address), SENDER_ADDRESS_AT);
    this.fd = inNamespace(namespace, () => check(raw.socket(AF_PACKET, SOCK_FLAGS, 0), 'socket', 'arp'));
    try {
      filterSocket(this.fd, ONLY_REPLIES);
      const size = new Uint8Array(Uint32Array.of(BUFFER_BYTES).buffer);
      for (const option of [SO_SNDBUFFORCE, SO_RCVBUFFORCE]) {
        // A user namespace refuses this. The default buffers serve all but the largest clusters.
        raw.setsockopt(this.fd, SOL_SOCKET, option, size, size.length);
      }
      const address = this.linkAddress(own.mac);
      check(raw.bind(this.fd, address, address.length), 'bind', 'arp');
    } catch (error) {
      raw.close(this.fd);
      throw error;
    }
  }

  /** @returns false if the kernel did not take the request */
  ask({ mac, address }: Neighbour): boolean {
    const { request } = this;
    const to = this.linkAddress(mac);
    request.set(addressBytes(address), TARGET_ADDRESS_AT);
    return raw.sendto(this.fd, request, request.length, 0, to, to.length) >= 0;
  }

  /** The neighbours that have answered since the last call, each with the address that it confirmed. */
  takeAnswers(): Neighbour[] {
    const answers: Neighbour[] = [];
    const reply = Buffer.alloc(PACKET_BYTES);
    while (raw.recv(this.fd, reply, reply.length, 0) > 0) {
      answers.push({
        mac: reply.toString('hex', SENDER_MAC_AT, SENDER_ADDRESS_AT).replace(/..(?=.)/g, '$&:'),
        address: reply.subarray(SENDER_ADDRESS_AT, TARGET_MAC_AT).join('.'),
      });
    }
    return answers;
  }

  /** Closes on another thread, because the kernel waits for many milliseconds at the end of a packet socket. */
  close(): Promise<void> {
    return promisify(close)(this.fd);
  }

  /** struct sockaddr_ll, see packet(7). */
  private linkAddress(mac: string): Buffer {
    const bytes = macBytes(mac);
    const out = Buffer.alloc(20);
    out.writeUInt16LE(AF_PACKET, 0);
    out.writeUInt16BE(ETH_P_ARP, 2);
    out.writeInt32LE(this.linkIndex, 4);
    out.writeUInt8(bytes.length, 11);
    out.set(bytes, 12);
    return out;
  }
}

function macBytes(mac: string): Buffer {
  return Buffer.from(mac.replaceAll(':', ''), 'hex');
}
