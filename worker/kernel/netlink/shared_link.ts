// Builds requests for interfaces that share one of the host's (macvlan and ipvlan, linux/if_link.h). Pure.
import { NLM_F, type Request, attribute, text, u32 } from './netlink_message.ts';
import { IFLA, INFO, RTM, macBytes } from './rtnetlink.ts';

const IFLA_LINK = 5;
const INFO_MODE = 1;
const IPVLAN_FLAGS = 2;
/** IFLA_MACVLAN_MODE. */
export const MACVLAN_MODES = { private: 1, vepa: 2, bridge: 4, passthru: 8 } as const;
/** IFLA_IPVLAN_MODE and IFLA_IPVLAN_FLAGS. */
export const IPVLAN_MODES = { l2: 0, l3: 1, l3s: 2 } as const;
export const IPVLAN_FLAG_VALUES = { bridge: 0, private: 1, vepa: 2 } as const;

export type SharedLinkKind =
  | { readonly driver: 'macvlan'; readonly mode: keyof typeof MACVLAN_MODES }
  | {
      readonly driver: 'ipvlan';
      readonly mode: keyof typeof IPVLAN_MODES;
      readonly flag: keyof typeof IPVLAN_FLAG_VALUES;
    };

export interface SharedLinkEnd {
  readonly name: string;
  readonly index: number;
  /** Only for macvlan: an ipvlan interface has the MAC of the host's. */
  readonly mac: string;
  readonly mtu: number;
  /** Descriptor of the namespace that it belongs to. */
  readonly namespaceFd: number;
}

/** Send this in the namespace of the parent. */
export function addSharedLink(end: SharedLinkEnd, parentIndex: number, kind: SharedLinkKind): Request {
  const fixed = Buffer.alloc(16);
  fixed.writeInt32LE(end.index, 4);
  return {
    type: RTM.NEWLINK,
    flags: NLM_F.CREATE | NLM_F.EXCL,
    fixed,
    attributes: [
      attribute(IFLA.IFNAME, text(end.name)),
      ...(kind.driver === 'macvlan' ? [attribute(IFLA.ADDRESS, macBytes(end.mac))] : []),
      attribute(IFLA.MTU, u32(end.mtu)),
      attribute(IFLA.NET_NS_FD, u32(end.namespaceFd)),
      attribute(IFLA_LINK, u32(parentIndex)),
      attribute(IFLA.LINKINFO, [
        attribute(INFO.KIND, text(kind.driver)),
        attribute(
          INFO.DATA,
          kind.driver === 'macvlan'
            ? [attribute(INFO_MODE, u32(MACVLAN_MODES[kind.mode]))]
            : [
                attribute(INFO_MODE, u16(IPVLAN_MODES[kind.mode])),
                attribute(IPVLAN_FLAGS, u16(IPVLAN_FLAG_VALUES[kind.flag])),
              ],
        ),
      ]),
    ],
    label: `link ${end.name} (${kind.driver})`,
  };
}

function u16(value: number): Uint8Array {
  const out = Buffer.alloc(2);
  out.writeUInt16LE(value);
  return out;
}
