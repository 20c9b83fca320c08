// The constants of rtnetlink (linux/rtnetlink.h, if_link.h, neighbour.h, fib_rules.h), and its requests for links and
// addresses. `rtnetlink_routes.ts` builds the other requests, and `rtnetlink_read.ts` parses the answers. Pure.
import {
  type Attribute,
  NLM_F,
  type Request,
  attribute,
  encodeAttributes,
  text,
  u16be,
  u32,
  u64,
  u8,
} from './netlink_message.ts';
import { addressBytes } from '../sockets/socket.ts';

export const AF = { UNSPEC: 0, INET: 2, BRIDGE: 7, INET6: 10 } as const;
export const RTM = {
  NEWLINK: 16,
  DELLINK: 17,
  GETLINK: 18,
  NEWADDR: 20,
  DELADDR: 21,
  GETADDR: 22,
  NEWROUTE: 24,
  DELROUTE: 25,
  GETROUTE: 26,
  NEWNEIGH: 28,
  DELNEIGH: 29,
  GETNEIGH: 30,
  NEWRULE: 32,
  DELRULE: 33,
  GETRULE: 34,
  SETNEIGHTBL: 67,
} as const;
export const IFF_UP = 1;
export const IFLA = { ADDRESS: 1, IFNAME: 3, MTU: 4, LINKINFO: 18, NET_NS_FD: 28 } as const;
export const INFO = { KIND: 1, DATA: 2 } as const;
export const VXLAN = { ID: 1, LOCAL: 4, LEARNING: 7, PORT: 15, LOCAL6: 17 } as const;
export const RTA = { DST: 1, OIF: 4, GATEWAY: 5, PRIORITY: 6, PREFSRC: 7, METRICS: 8, TABLE: 15 } as const;
export const RTAX_MTU = 2;
export const RTN = { UNICAST: 1, UNREACHABLE: 7 } as const;
export const NDA = { DST: 1, LLADDR: 2 } as const;
export const FRA = { SRC: 2, GOTO: 4, PRIORITY: 6, FWMARK: 10, TABLE: 15, FWMASK: 16, PROTOCOL: 21 } as const;
export const NUD_PERMANENT = 0x80;
export const NTF_SELF = 0x02;
const RT_SCOPE_LINK = 253;
const VETH_INFO_PEER = 1;
const IFA_FLAGS = 8;
const IFA_F_NODAD = 0x02;
const IFA_F_NOPREFIXROUTE = 0x200;
/** Marks the routes and rules of skein ("S", which rtnetlink.h does not assign). */
export const RTPROT_SKEIN = 0x53;
/** Marks what the kernel makes itself: connected routes, and the three rules of every namespace. */
export const RTPROT_KERNEL = 2;

export const ADD = NLM_F.CREATE | NLM_F.EXCL;
export const PUT = NLM_F.CREATE | NLM_F.REPLACE;

export interface LinkEnd {
  readonly name: string;
  /** Interface index. 0 lets the kernel choose. */
  readonly index: number;
  readonly mac: string;
  readonly mtu: number;
  readonly up: boolean;
  /** Descriptor of the link's namespace. Absent: that of the netlink socket. */
  readonly namespaceFd?: number;
}

export function macBytes(mac: string): Uint8Array {
  return Uint8Array.from(mac.split(':'), (part) => Number.parseInt(part, 16));
}

export function parseCidr(cidr: string): { readonly address: string; readonly length: number } {
  const [address = '', length] = cidr.split('/');
  const whole = address.includes(':') ? 128 : 32;
  return { address, length: length === undefined ? whole : Number(length) };
}

export function familyOf(address: string): number {
  return address.includes(':') ? AF.INET6 : AF.INET;
}

function ifinfo(index: number, flags: number, change: number, family: number = AF.UNSPEC): Uint8Array {
  const out = Buffer.alloc(16);
  out.writeUInt8(family, 0);
  out.writeInt32LE(index, 4);
  out.writeUInt32LE(flags, 8);
  out.writeUInt32LE(change, 12);
  return out;
}

function endAttributes(end: LinkEnd): Attribute[] {
  return [
    attribute(IFLA.IFNAME, text(end.name)),
    attribute(IFLA.ADDRESS, macBytes(end.mac)),
    attribute(IFLA.MTU, u32(end.mtu)),
    ...(end.namespaceFd === undefined ? [] : [attribute(IFLA.NET_NS_FD, u32(end.namespaceFd))]),
  ];
}

function endHeader(end: LinkEnd): Uint8Array {
  return ifinfo(end.index, end.up ? IFF_UP : 0, end.up ? IFF_UP : 0);
}

/** Creates both ends of a veth pair. The far end stays down, because the kernel refuses to bring it up in this request. */
export function addVeth(near: LinkEnd, far: LinkEnd): Request {
  const peer = Buffer.concat([endHeader({ ...far, up: false }), encodeAttributes(endAttributes(far))]);
  return {
    type: RTM.NEWLINK,
    flags: ADD,
    fixed: endHeader(near),
    attributes: [
      ...endAttributes(near),
      attribute(IFLA.LINKINFO, [
        attribute(INFO.KIND, text('veth')),
        attribute(INFO.DATA, [attribute(VETH_INFO_PEER, peer)]),
      ]),
    ],
    label: `link ${near.name} (veth to ${far.name})`,
  };
}

/**
 * Creates a VXLAN device without learning and flooding. Its UDP socket is in the namespace of the netlink socket, even if
 * `end.namespaceFd` puts the device into another one.
 */
export function addVxlan(end: LinkEnd, vni: number, local: string, port: number): Request {
  return {
    type: RTM.NEWLINK,
    flags: ADD,
    fixed: endHeader(end),
    attributes: [
      ...endAttributes(end),
      attribute(IFLA.LINKINFO, [
        attribute(INFO.KIND, text('vxlan')),
        attribute(INFO.DATA, [
          attribute(VXLAN.ID, u32(vni)),
          attribute(local.includes(':') ? VXLAN.LOCAL6 : VXLAN.LOCAL, addressBytes(local || '0.0.0.0')),
          attribute(VXLAN.LEARNING, u8(0)),
          attribute(VXLAN.PORT, u16be(port)),
        ]),
      ]),
    ],
    label: `link ${end.name} (vxlan ${vni})`,
  };
}

export function setLink(index: number, up: boolean, mtu?: number): Request {
  return {
    type: RTM.NEWLINK,
    flags: 0,
    fixed: ifinfo(index, up ? IFF_UP : 0, IFF_UP),
    attributes: mtu === undefined ? [] : [attribute(IFLA.MTU, u32(mtu))],
    label: `link ${index} ${up ? 'up' : 'down'}`,
  };
}

export function deleteLink(index: number, name: string): Request {
  return {
    type: RTM.DELLINK,
    flags: 0,
    fixed: ifinfo(index, 0, 0),
    attributes: [],
    label: `link ${name} removal`,
  };
}

export function getLinkByName(name: string): Request {
  return {
    type: RTM.GETLINK,
    flags: 0,
    fixed: ifinfo(0, 0, 0),
    attributes: [attribute(IFLA.IFNAME, text(name))],
    label: `link ${name}`,
  };
}

/** For a link whose index is unknown. */
export function deleteLinkByName(name: string): Request {
  return {
    type: RTM.DELLINK,
    flags: 0,
    fixed: ifinfo(0, 0, 0),
    attributes: [attribute(IFLA.IFNAME, text(name))],
    label: `link ${name} removal`,
  };
}

/** Sets `proxy_delay` to 0, so that the device answers proxied ARP at once instead of after up to 0.8 s. */
export function setProxyDelayZero(index: number): Request {
  const [NDTA_NAME, NDTA_PARMS, NDTPA_IFINDEX, NDTPA_PROXY_DELAY] = [1, 6, 1, 13];
  return {
    type: RTM.SETNEIGHTBL,
    flags: 0,
    fixed: Buffer.from([AF.INET, 0, 0, 0]),
    attributes: [
      attribute(NDTA_NAME, text('arp_cache')),
      attribute(NDTA_PARMS, [attribute(NDTPA_IFINDEX, u32(index)), attribute(NDTPA_PROXY_DELAY, u64(0n))]),
    ],
    label: `proxy_delay of link ${index}`,
  };
}

function addressRequest(type: number, flags: number, index: number, cidr: string): Request {
  const { address, length } = parseCidr(cidr);
  const isV6 = familyOf(address) === AF.INET6;
  // No other host can have the address, so it needs no duplicate detection. The network plan has the routes of IPv6.
  const flags8 = isV6 ? IFA_F_NODAD : 0;
  // Link-local addresses (RFC 3927) must not become the source of packets to other links.
  // RFC 3927 keeps the last 256 addresses from links. Routes through a gateway may take them as their source.
  const scope = /^169\.254\.(?!255\.)/.test(address) ? RT_SCOPE_LINK : 0;
  const fixed = Buffer.from([familyOf(address), length, flags8, scope, 0, 0, 0, 0]);
  fixed.writeUInt32LE(index, 4);
  const bytes = addressBytes(address);
  const IFA_ADDRESS = 1;
  const IFA_LOCAL = 2;
  return {
    type,
    flags,
    fixed,
    attributes: [
      attribute(IFA_LOCAL, bytes),
      attribute(IFA_ADDRESS, bytes),
      ...(isV6 ? [attribute(IFA_FLAGS, u32(IFA_F_NODAD | IFA_F_NOPREFIXROUTE))] : []),
    ],
    label: `address ${cidr}`,
  };
}

export function putAddress(index: number, cidr: string): Request {
  return addressRequest(RTM.NEWADDR, PUT, index, cidr);
}

export function deleteAddress(index: number, cidr: string): Request {
  return addressRequest(RTM.DELADDR, 0, index, cidr);
}
