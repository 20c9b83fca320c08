// Deletes conntrack entries of UDP senders. The kernel treats datagrams between the same ports as one connection, and
// forwards all of them like the first one. After a change of the rules, such entries must go.
import { isIPv4 } from 'node:net';
import {
  CTA,
  CTA_PROTO,
  CTA_TUPLE_IP,
  CTA_TUPLE_PROTO,
  CT_GET,
  type Connection,
  FILTERED_MAX,
  HEADER_BYTES,
  IPS_DST_NAT,
  forgetEntries,
  header,
} from './conntrack.ts';
import { IP_PROTOCOL } from '../sockets/ip_protocol.ts';
import type { NamespaceRef } from '../namespace.ts';
import {
  type Message,
  NLA_F_NESTED,
  NLM_F,
  type Request,
  attribute,
  decodeAttributes,
  u8,
  u16be,
  u32,
} from './netlink_message.ts';
import { AF } from './rtnetlink.ts';
import { addressText } from './rtnetlink_read.ts';
import { addressBytes } from '../sockets/socket.ts';

const CTA_IP = { V4_SRC: 1, V4_DST: 2, V6_SRC: 3, V6_DST: 4 } as const;
const CTA_FILTER_ORIG_FLAGS = 1;
/** Fields that the kernel compares (net/netfilter/nf_internals.h). Before 5.8 it returns all, so callers compare too. */
const COMPARE = { ADDRESS: 1 << 1, PROTOCOL: 1 << 3, PORT: 1 << 5 } as const;

/** A destination of datagrams. An absent field matches all. */
export interface Callee {
  readonly address?: string;
  readonly port?: number;
}

/** The datagrams of one sender to one destination. */
export interface DatagramFlow extends Connection {
  /** The destination, as the sender addresses it. */
  readonly address: string;
  readonly port: number;
  /** False if `target` is that destination itself. */
  readonly isTranslated: boolean;
}

function listRequest(family: number, { address, port }: Callee): Request {
  // The kernel compares no addresses of IPv6 (see conntrack.ts).
  const isCompared = address !== undefined && family === AF.INET;
  const compared =
    COMPARE.PROTOCOL | (isCompared ? COMPARE.ADDRESS : 0) | (port === undefined ? 0 : COMPARE.PORT);
  const tuple = [
    ...(isCompared
      ? [attribute(CTA_TUPLE_IP | NLA_F_NESTED, [attribute(CTA_IP.V4_DST, addressBytes(address))])]
      : []),
    attribute(CTA_TUPLE_PROTO | NLA_F_NESTED, [
      attribute(CTA_PROTO.NUM, u8(IP_PROTOCOL.udp)),
      ...(port === undefined ? [] : [attribute(CTA_PROTO.DST_PORT, u16be(port))]),
    ]),
  ];
  return {
    type: CT_GET,
    flags: NLM_F.DUMP,
    fixed: header(family),
    attributes: [
      attribute(CTA.TUPLE_ORIG | NLA_F_NESTED, tuple),
      attribute(CTA.FILTER | NLA_F_NESTED, [attribute(CTA_FILTER_ORIG_FLAGS, u32(compared))]),
    ],
    label: `datagrams to ${address ?? 'any address'}, port ${port ?? 'any'}`,
  };
}

function listRequests(callees: readonly Callee[]): Request[] {
  return (callees.length > FILTERED_MAX ? [{}] : callees).flatMap((callee) =>
    [AF.INET, AF.INET6]
      .filter((family) => callee.address === undefined || isIPv4(callee.address) === (family === AF.INET))
      .map((family) => listRequest(family, callee)),
  );
}

/** Undefined for other protocols than UDP. */
function toFlow({ payload }: Message): DatagramFlow | undefined {
  const attributes = decodeAttributes(payload, HEADER_BYTES);
  const nested = (of: Buffer | undefined, type: number): Buffer | undefined =>
    of === undefined ? undefined : decodeAttributes(of, 0).get(type);
  const [asked, reply] = [attributes.get(CTA.TUPLE_ORIG), attributes.get(CTA.TUPLE_REPLY)];
  const protocol = decodeAttributes(nested(asked, CTA_TUPLE_PROTO) ?? Buffer.alloc(0), 0);
  const callee = decodeAttributes(nested(asked, CTA_TUPLE_IP) ?? Buffer.alloc(0), 0);
  const answering = decodeAttributes(nested(reply, CTA_TUPLE_IP) ?? Buffer.alloc(0), 0);
  const destination = callee.get(CTA_IP.V4_DST) ?? callee.get(CTA_IP.V6_DST);
  const source = answering.get(CTA_IP.V4_SRC) ?? answering.get(CTA_IP.V6_SRC);
  const port = protocol.get(CTA_PROTO.DST_PORT)?.readUInt16BE();
  const isUdp = protocol.get(CTA_PROTO.NUM)?.readUInt8() === IP_PROTOCOL.udp;
  if (!isUdp || !reply || !destination || !source || port === undefined) {
    return undefined;
  }
  const status = attributes.get(CTA.STATUS)?.readUInt32BE() ?? 0;
  const zone = attributes.get(CTA.ZONE);
  return {
    family: payload.readUInt8(0),
    reply,
    target: addressText(source),
    ...(zone !== undefined && { zone }),
    address: addressText(destination),
    port,
    isTranslated: (status & IPS_DST_NAT) !== 0 || !source.equals(destination),
  };
}

/**
 * Deletes the entries that lead to a wrong target. The next datagram is forwarded by the rules of that time.
 * @param isWrong gets the flows to the callees
 * @returns how many it deleted
 */
export function forgetDatagrams(
  namespace: NamespaceRef,
  callees: readonly Callee[],
  isWrong: (flow: DatagramFlow) => boolean,
): Promise<number> {
  // A list may hold other flows too.
  const keys = new Set(callees.map(calleeKey));
  const isMeant = ({ address, port }: DatagramFlow): boolean =>
    [{ address, port }, { address }, { port }, {}].some((callee) => keys.has(calleeKey(callee)));
  return forgetEntries(namespace, listRequests(callees), toFlow, (flow) => isMeant(flow) && isWrong(flow));
}

export function calleeKey({ address = '', port }: Callee): string {
  return `${address} ${port ?? ''}`;
}
