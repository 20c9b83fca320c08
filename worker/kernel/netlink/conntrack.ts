// Deletes entries of the kernel's connection tracking by netlink (linux/netfilter/nfnetlink_conntrack.h). A connection to an
// endpoint that no longer serves loses its entry, and its next packet is forwarded to another endpoint.
import { IP_PROTOCOL } from '../sockets/ip_protocol.ts';
import type { NamespaceRef } from '../namespace.ts';
import { isIPv4 } from 'node:net';
import {
  type Message,
  NLM_F,
  type Request,
  attribute,
  decodeAttributes,
  u32,
  u32be,
} from './netlink_message.ts';
import { NETLINK_NETFILTER, NetlinkSocket } from './netlink_socket.ts';
import { addressText } from './rtnetlink_read.ts';
import { addressBytes } from '../sockets/socket.ts';
import { readSysctl } from '../sysctl.ts';

const AF_UNSPEC = 0;
const AF_INET = 2;
const AF_INET6 = 10;
/** NFNL_SUBSYS_CTNETLINK in the upper byte, the command in the lower. */
export const CT_GET = 0x101;
const CT_DELETE = 0x102;
export const CTA = {
  TUPLE_ORIG: 1,
  TUPLE_REPLY: 2,
  STATUS: 3,
  ZONE: 18,
  FILTER: 25,
  STATUS_MASK: 26,
} as const;
export const CTA_TUPLE_IP = 1;
export const CTA_TUPLE_PROTO = 2;
export const CTA_PROTO = { NUM: 1, DST_PORT: 3 } as const;
const CTA_IP_V4_SRC = 1;
const CTA_IP_V6_SRC = 3;
const CTA_FILTER_REPLY_FLAGS = 2;
/** Compare the source address only. Kernels before 5.8 return all entries, so callers compare too. */
const FILTER_IP_SOURCE = 1;
const NLA_F_NESTED = 0x8000;
const IPS_SEEN_REPLY = 1 << 1;
export const IPS_DST_NAT = 1 << 5;
export const HEADER_BYTES = 4;
/**
 * Each filtered list makes the kernel walk its whole table, which takes 9 ms. For more addresses than this, one list of all
 * entries is faster.
 */
export const FILTERED_MAX = 4;
/** Reading so many entries takes as long as one more walk. */
const ENTRIES_PER_WALK = 1_000;

/** struct nfgenmsg: family, version, resource. */
export function header(family: number): Uint8Array {
  return Uint8Array.of(family, 0, 0, 0);
}

function listAllRequest(family: number): Request {
  return {
    type: CT_GET,
    flags: NLM_F.DUMP,
    fixed: header(family),
    attributes: [],
    label: 'all connections',
  };
}

/**
 * For IPv4 only. For an IPv6 address, the kernel returns the connections to all other addresses
 * (ctnetlink_filter_match_tuple, seen in 5.8 to 6.18).
 */
function listRequest(address: string): Request {
  const source = attribute(CTA_TUPLE_IP | NLA_F_NESTED, [attribute(CTA_IP_V4_SRC, addressBytes(address))]);
  return {
    type: CT_GET,
    flags: NLM_F.DUMP,
    fixed: header(AF_INET),
    attributes: [
      attribute(CTA.TUPLE_REPLY | NLA_F_NESTED, [source]),
      attribute(CTA.FILTER | NLA_F_NESTED, [attribute(CTA_FILTER_REPLY_FLAGS, u32(FILTER_IP_SOURCE))]),
    ],
    label: `connections to ${address}`,
  };
}

/** Kernels before 5.15 return all entries, so callers compare too. */
function listUnansweredRequest(): Request {
  return {
    ...listAllRequest(AF_UNSPEC),
    attributes: [
      attribute(CTA.STATUS, u32be(IPS_DST_NAT)),
      attribute(CTA.STATUS_MASK, u32be(IPS_DST_NAT | IPS_SEEN_REPLY)),
    ],
    label: 'unanswered connections',
  };
}

/** One translated connection, as it was when it was listed. */
export interface Connection {
  readonly family: number;
  /** The tuple of the replies, whose source is the endpoint. */
  readonly reply: Buffer;
  /** The address to which the connection was translated. */
  readonly target: string;
  /** The conntrack zone, if it is not the default one. The same tuple in another zone is another connection. */
  readonly zone?: Buffer;
}

/** Undefined for connections without address translation. */
function toConnection({ payload }: Message): Connection | undefined {
  const attributes = decodeAttributes(payload, HEADER_BYTES);
  const reply = attributes.get(CTA.TUPLE_REPLY);
  const tuple = decodeAttributes(reply ?? Buffer.alloc(0), 0);
  const addresses = decodeAttributes(tuple.get(CTA_TUPLE_IP) ?? Buffer.alloc(0), 0);
  const source = addresses.get(CTA_IP_V4_SRC) ?? addresses.get(CTA_IP_V6_SRC);
  const translated = ((attributes.get(CTA.STATUS)?.readUInt32BE() ?? 0) & IPS_DST_NAT) !== 0;
  return reply === undefined || source === undefined || !translated
    ? undefined
    : { family: payload.readUInt8(0), reply, target: addressText(source) };
}

/** Undefined for all but translated TCP connections whose endpoint has sent nothing. */
function toUnanswered(message: Message): Connection | undefined {
  const status = decodeAttributes(message.payload, HEADER_BYTES).get(CTA.STATUS)?.readUInt32BE() ?? 0;
  const connection = (status & IPS_SEEN_REPLY) === 0 ? toConnection(message) : undefined;
  const protocol = connection && decodeAttributes(connection.reply, 0).get(CTA_TUPLE_PROTO);
  return protocol && decodeAttributes(protocol, 0).get(CTA_PROTO.NUM)?.readUInt8() === IP_PROTOCOL.tcp
    ? connection
    : undefined;
}

/**
 * Names the entry by its reply tuple. A client may reuse the port of a closed connection after the list was read. The new
 * connection then has the same original tuple, and often the same id, but leads to another endpoint. It must stay.
 */
function deletion({ family, reply, target, zone }: Connection): Request {
  return {
    type: CT_DELETE,
    flags: 0,
    fixed: header(family),
    attributes: [
      attribute(CTA.TUPLE_REPLY | NLA_F_NESTED, reply),
      ...(zone === undefined ? [] : [attribute(CTA.ZONE, zone)]),
    ],
    label: `connection to ${target}`,
  };
}

/**
 * Deletes the entries of connections that were translated to one of the addresses.
 * @returns how many
 */
export function forgetConnections(namespace: NamespaceRef, addresses: readonly string[]): Promise<number> {
  const wanted = new Set(addresses);
  const ofIpv4 = [...wanted].filter((address) => isIPv4(address));
  const requests = [
    ...(ofIpv4.length > FILTERED_MAX ? [listAllRequest(AF_INET)] : ofIpv4.map(listRequest)),
    ...(ofIpv4.length < wanted.size ? [listAllRequest(AF_INET6)] : []),
  ];
  return forgetEntries(namespace, requests, toConnection, ({ target }) => wanted.has(target));
}

/**
 * Deletes the entries of TCP connections that one of the addresses has not answered. The caller's retry is then balanced anew.
 * Datagrams keep their entries, because a slow answer may still come.
 */
export function forgetUnanswered(namespace: NamespaceRef, addresses: ReadonlySet<string>): Promise<number> {
  return forgetEntries(namespace, [listUnansweredRequest()], toUnanswered, ({ target }) =>
    addresses.has(target),
  );
}

/** Deletes the entries of all connections with an unwanted target. Reads the whole table, so call it rarely. */
export function forgetConnectionsWhere(
  namespace: NamespaceRef,
  isUnwanted: (target: string) => boolean,
): Promise<number> {
  const requests = [AF_INET, AF_INET6].map(listAllRequest);
  return forgetEntries(namespace, requests, toConnection, ({ target }) => isUnwanted(target));
}

/**
 * Deletes the unwanted ones among the entries that these requests list. A host may have hundreds of thousands, so other work
 * of this process runs in between.
 * @param read returns undefined for entries to skip
 * @returns how many it deleted
 */
export async function forgetEntries<Entry extends Connection>(
  namespace: NamespaceRef,
  requests: readonly Request[],
  read: (message: Message) => Entry | undefined,
  isUnwanted: (entry: Entry) => boolean,
): Promise<number> {
  const needed = fewestWalks(namespace, requests);
  if (needed.length === 0) {
    return 0;
  }
  let count = 0;
  const reader = new NetlinkSocket(namespace, NETLINK_NETFILTER);
  const writer = new NetlinkSocket(namespace, NETLINK_NETFILTER);
  try {
    for (const request of needed) {
      for await (const messages of reader.pieces(request)) {
        const unwanted = messages.flatMap((message) => read(message) ?? []).filter(isUnwanted);
        writer.execute(unwanted.map(deletion), ['ENOENT']);
        count += unwanted.length;
      }
    }
  } finally {
    reader.close();
    writer.close();
  }
  return count;
}

/** All namespaces share one table, so every walk is slow. Without entries this skips the walks, and with few it makes one. */
function fewestWalks(namespace: NamespaceRef, requests: readonly Request[]): readonly Request[] {
  const entries = Number.parseInt(readSysctl(namespace, 'net/netfilter/nf_conntrack_count'), 10);
  if (entries === 0) {
    return [];
  }
  return entries < (requests.length - 1) * ENTRIES_PER_WALK ? [listAllRequest(AF_UNSPEC)] : requests;
}
