// The host's links that carry the tunnels and the way out. Every change of every network asks for their MTU. The host has a
// link and addresses for each network, so they are searched only when a link is unknown.
import type { NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import { findLink, readAddresses, readLinks, readRoutes } from '../../kernel/netlink/rtnetlink_read.ts';
import { ANYWHERE, MAIN_TABLE, plain } from '../desired/peer_state.ts';

const DEFAULT_MTU = 1500;
const MTU_MAX = 65_535;

/** `lost`: the host had the address before. `foreign`: it never had it, as behind NAT. */
export type AddressPlace = 'own' | 'lost' | 'foreign';

export class UnderlayLink {
  private readonly socket: NetlinkSocket;
  private known: { readonly address: string; readonly name: string | undefined } | undefined;
  private lastOwn = '';
  private mtu = DEFAULT_MTU;
  private outward: number | undefined;

  constructor(socket: NetlinkSocket) {
    this.socket = socket;
  }

  /** While the address is lost, as during a DHCP renewal, the MTU is the last known one. */
  find(address: string): { readonly mtu: number; readonly place: AddressPlace } {
    if (this.known?.address !== address) {
      const index = this.indexOf(address);
      this.known = { address, name: readLinks(this.socket).find((link) => link.index === index)?.name };
    }
    const link = this.known.name === undefined ? undefined : findLink(this.socket, this.known.name);
    if (link !== undefined) {
      this.lastOwn = address;
      this.mtu = Math.min(link.mtu, MTU_MAX);
      return { mtu: this.mtu, place: 'own' };
    }
    if (this.lastOwn === address) {
      this.known = undefined;
      return { mtu: this.mtu, place: 'lost' };
    }
    return { mtu: this.outwardMtu(), place: 'foreign' };
  }

  /** Of the link with the default route. */
  outwardMtu(): number {
    if (this.outward === undefined) {
      // The kernel lists the lowest metric first.
      const route = [...readRoutes(this.socket)].find(
        ({ destination, table }) => destination === ANYWHERE && table === MAIN_TABLE,
      );
      const link = readLinks(this.socket).find(({ index }) => index === route?.index);
      this.outward = Math.min(link?.mtu ?? DEFAULT_MTU, MTU_MAX);
    }
    return this.outward;
  }

  has(address: string): boolean {
    return this.indexOf(address) !== undefined;
  }

  /** Addresses and routes may have moved to other links. */
  forget(): void {
    this.known = undefined;
    this.outward = undefined;
  }

  private indexOf(address: string): number | undefined {
    const wanted = plain(address);
    return readAddresses(this.socket).find((entry) => entry.address.split('/')[0] === wanted)?.index;
  }
}
