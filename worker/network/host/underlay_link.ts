// The host's link that carries the tunnels. Every change of every network asks for its MTU. The host has a link and
// addresses for each network, so they are searched only when the link is unknown.
import type { NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import { type LinkState, findLink, readAddresses, readLinks } from '../../kernel/netlink/rtnetlink_read.ts';
import { ipOf } from '../desired/addressing.ts';

const DEFAULT_MTU = 1500;
const MTU_MAX = 65_535;

export class UnderlayLink {
  private readonly socket: NetlinkSocket;
  private known: { readonly address: string; readonly name: string } | undefined;
  private mtu = DEFAULT_MTU;

  constructor(socket: NetlinkSocket) {
    this.socket = socket;
  }

  /** While no link has the address, as during a DHCP renewal, this returns the last known MTU. */
  mtuOf(address: string): number {
    const { known } = this;
    const link =
      (known?.address === address ? findLink(this.socket, known.name) : undefined) ?? this.search(address);
    this.known = link && { address, name: link.name };
    this.mtu = Math.min(link?.mtu ?? this.mtu, MTU_MAX);
    return this.mtu;
  }

  /** The address may have moved to another link. */
  forget(): void {
    this.known = undefined;
  }

  private search(address: string): LinkState | undefined {
    const [wanted] = ipOf([address]);
    const found = readAddresses(this.socket).find((entry) => entry.address.split('/')[0] === wanted);
    return readLinks(this.socket).find(({ index }) => index === found?.index);
  }
}
