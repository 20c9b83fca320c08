// The host's ends of the networks' uplinks: links named sk-*, with their addresses and the way to the other end.
// Synchronous netlink. Knows nothing of ports and tables.
import type { Request } from '../../kernel/netlink/netlink_message.ts';
import type { NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import { deleteLink, putAddress, setLink } from '../../kernel/netlink/rtnetlink.ts';
import {
  type AddressState,
  findLink,
  readAddresses,
  readLinks,
} from '../../kernel/netlink/rtnetlink_read.ts';
import { putNeighbour, putRoute } from '../../kernel/netlink/rtnetlink_routes.ts';
import { differingSysctls, writeSysctls } from '../../kernel/sysctl.ts';
import { GATEWAY_MAC, HOST_LINK_PREFIX, hostCidr, hostLinkName } from '../desired/addressing.ts';
import { TRANSFER_LENGTH, TRANSFER_LENGTH6, type Transfer } from '../desired/transfer.ts';

const MAIN_TABLE = 254;

export interface UplinksOptions {
  /** Descriptor of the host's namespace. */
  readonly namespaceFd: number;
}

export class Uplinks {
  private readonly socket: NetlinkSocket;
  private readonly options: UplinksOptions;

  constructor({ socket }: { readonly socket: NetlinkSocket }, options: UplinksOptions) {
    this.socket = socket;
    this.options = options;
  }

  /**
   * Sets up the host's end if the link exists, and leaves alone what is right.
   * @param subnets that the host reaches through the link
   * @param addresses of all links, if the caller has just read them
   * @returns what was not right, one line each
   */
  ensure(
    networkId: string,
    { host, inside, six }: Transfer,
    subnets: readonly string[],
    addresses?: readonly AddressState[],
  ): string[] {
    const name = hostLinkName(networkId);
    const link = findLink(this.socket, name);
    if (link === undefined) {
      return [];
    }
    const wanted = [
      `${host}/${TRANSFER_LENGTH}`,
      ...(six === undefined ? [] : [`${six.host}/${TRANSFER_LENGTH6}`]),
    ];
    const sysctls = differingSysctls(this.options.namespaceFd, {
      // Answers to connections from 127.0.0.1 to a published port come back by this link.
      [`net/ipv4/conf/${name}/route_localnet`]: '1',
      ...(six !== undefined && { [`net/ipv6/conf/${name}/disable_ipv6`]: '0' }),
    });
    writeSysctls(this.options.namespaceFd, sysctls);
    const present = (addresses ?? readAddresses(this.socket)).filter(({ index }) => index === link.index);
    const missing = wanted.filter((one) => !present.some(({ address }) => address === one));
    this.socket.execute([
      ...(link.up ? [] : [setLink(link.index, true)]),
      ...missing.map((address) => putAddress(link.index, address)),
      ...(six === undefined ? [] : wayInside(link.index, six.inside)),
      ...subnets.map((destination) =>
        putRoute({ destination, table: MAIN_TABLE, type: 'unicast', via: inside, index: link.index }),
      ),
    ]);
    return [
      ...(link.up ? [] : [`set link ${name} up`]),
      ...missing.map((address) => `put address ${address} dev ${name}`),
      ...Object.keys(sysctls).map((key) => `set sysctl ${key}`),
    ];
  }

  /** Removes the link if it exists. It may linger after its network's namespace, which the kernel deletes late. */
  remove(networkId: string): void {
    const link = findLink(this.socket, hostLinkName(networkId));
    if (link !== undefined) {
      this.socket.execute([deleteLink(link.index, link.name)], ['ENODEV']);
    }
  }

  /** Removes all links named sk-* except those of these networks. Returns the names of the removed ones. */
  retain(networkIds: Iterable<string>): string[] {
    const kept = new Set(Array.from(networkIds, hostLinkName));
    const strays = readLinks(this.socket).filter(
      ({ name }) => name.startsWith(HOST_LINK_PREFIX) && !kept.has(name),
    );
    for (const { index, name } of strays) {
      this.socket.execute([deleteLink(index, name)], ['ENODEV']);
    }
    return strays.map(({ name }) => name);
  }
}

/** The far end's MAC is known, so the kernel need not ask for its neighbour. */
function wayInside(index: number, inside: string): Request[] {
  const route = { destination: hostCidr(inside), table: MAIN_TABLE, type: 'unicast' as const, index };
  return [putNeighbour(index, inside, GATEWAY_MAC), putRoute(route)];
}
