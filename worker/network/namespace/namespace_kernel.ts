// Reads and changes the kernel state of one network namespace. Translates between link names, which the desired state
// uses, and interface indexes, which netlink uses.
import { type Sliced, visited } from '../../../shared/async/slices.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { errnoName, kernelError } from '../../../shared/system_calls/errors.ts';
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { NetlinkListener } from '../../kernel/netlink/netlink_listener.ts';
import type { Message, Request } from '../../kernel/netlink/netlink_message.ts';
import { NETLINK_ROUTE, NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import { AF, deleteAddress, deleteLink, putAddress, RTM, setLink } from '../../kernel/netlink/rtnetlink.ts';
import {
  type LinkState,
  readAddresses,
  readForwarding,
  readLinks,
  readNeighbours,
  readRoutes,
  readRules,
  toLink,
} from '../../kernel/netlink/rtnetlink_read.ts';
import {
  addRule,
  deleteForwarding,
  deleteNeighbour,
  deleteRoute,
  deleteRule,
  putForwarding,
  putNeighbour,
  putRoute,
} from '../../kernel/netlink/rtnetlink_routes.ts';
import { LOOPBACK, UPLINK, VXLAN_LINK, isTaskLink } from '../desired/addressing.ts';
import type { Change, KernelObject, LinkObject } from '../desired/kernel_state.ts';
import { keyOf, linkOf, sameObject, stateOf } from '../desired/kernel_state.ts';

/** Lower indexes belong to `lo` and to fallback tunnels that some kernels put into every new namespace. */
const FIRST_OWN_INDEX = 16;
/** Made by tunnel modules in every namespace; they cannot be removed. */
const FALLBACK_LINKS: ReadonlySet<string> = new Set([
  'tunl0',
  'gre0',
  'gretap0',
  'erspan0',
  'ip_vti0',
  'sit0',
  'ip6tnl0',
  'ip6gre0',
  'ip6_vti0',
]);
const LOOPBACK_INDEX = 1;
/** The kernel removed the object together with its link. */
const GONE = ['ENOENT', 'ESRCH', 'ENODEV', 'EADDRNOTAVAIL'];

export class NamespaceKernel {
  readonly socket: NetlinkSocket;
  private readonly listener: NetlinkListener;
  private readonly indexes = new Map<string, number>([[LOOPBACK, LOOPBACK_INDEX]]);
  /** Of all links since the last `read`, by index. */
  private names = new Map<number, string>();
  /** Our links, by index. The kernel also announces changes of their carrier, which are no drift. */
  private readonly settled = new Map<number, LinkObject>();
  /** Links that are about to disappear, as expected. */
  private readonly leaving = new Set<number>();
  private nextIndex = FIRST_OWN_INDEX;
  private touched = false;

  constructor(namespace: NamespaceRef) {
    this.socket = new NetlinkSocket(namespace, NETLINK_ROUTE);
    this.listener = new NetlinkListener(namespace);
  }

  close(): void {
    this.socket.close();
    this.listener.close();
  }

  /** True if somebody else, or the kernel, changed something since our last `read` or `apply`. */
  wasTouched(): boolean {
    this.listen();
    return this.touched;
  }

  /** The link will disappear with its other end. The kernel's later messages about it do not count as changes. */
  expectEnd(name: string): void {
    const index = this.indexes.get(name);
    if (index !== undefined) {
      this.settled.delete(index);
      this.leaving.add(index);
    }
  }

  /** Deletes a link whose end is expected, if it is still there. A newer link of that name stays. */
  removeLeaving(name: string): void {
    const index = this.indexes.get(name);
    if (index !== undefined && this.leaving.has(index)) {
      this.socket.execute([deleteLink(index, name)], GONE);
    }
  }

  /** Removes links explicitly, because a namespace ends late and its link names stay taken until then. */
  removeLinks(): void {
    this.apply(
      this.readOwnLinks().map((object) => ({ action: 'remove', object })),
      () => false,
    );
  }

  private listen(): void {
    this.touched = this.listener.hasHeard((message) => this.isExpected(message)) || this.touched;
  }

  private isExpected(message: Message): boolean {
    if (message.type !== RTM.NEWLINK && message.type !== RTM.DELLINK) {
      return false;
    }
    const state = toLink(message);
    if (this.leaving.has(state.index)) {
      return true;
    }
    const known = this.settled.get(state.index);
    const [now] = toLinkObject(state);
    const isAsItWas = known !== undefined && now !== undefined && sameObject(known, now) && state.up;
    return message.type === RTM.NEWLINK && isAsItWas;
  }

  /** Chooses the interface index for a link that is about to be made. This saves a query for it. */
  claimIndex(name: string): number {
    const index = this.nextIndex;
    this.nextIndex += 1;
    this.indexes.set(name, index);
    this.names.set(index, name);
    return index;
  }

  /**
   * Reads the present state, without links that are about to disappear. Sets links up that are down. What `apply` changes
   * between two slices may or may not be in the result.
   */
  *read(): Sliced<Map<string, KernelObject>> {
    const { socket } = this;
    const state = stateOf(this.readOwnLinks());
    const put = (object: KernelObject): unknown => state.set(keyOf(object), object);
    const nameOf = (index: number): string => this.names.get(index) ?? `#${index}`;
    for (const { index, address } of readAddresses(socket)) {
      if (!/^(?:127\.|::1\/|fe80:)/.test(address)) {
        put({ type: 'address', link: nameOf(index), address });
      }
    }
    for (const family of [AF.INET, AF.INET6]) {
      yield* visited(readRoutes(socket, family), ({ type, index, destination, table, via, metric, mtu }) =>
        put({
          type: 'route',
          destination,
          table,
          kind: type,
          ...(via === undefined ? {} : { via }),
          ...(index === undefined ? {} : { link: nameOf(index) }),
          ...(metric === undefined ? {} : { metric }),
          ...(mtu === undefined ? {} : { mtu }),
        }),
      );
      yield* visited(readNeighbours(socket, family), ({ index, address, mac }) =>
        put({ type: 'neighbour', link: nameOf(index), address, mac }),
      );
      yield* visited(readRules(socket, family), (rule) => put({ type: 'rule', ...rule }));
    }
    yield* visited(readForwarding(socket), ({ index, address, mac }) =>
      put({ type: 'forwarding', link: nameOf(index), address, mac }),
    );
    return state;
  }

  private readOwnLinks(): LinkObject[] {
    this.listener.hasHeard();
    this.touched = false;
    const present = readLinks(this.socket);
    this.names = new Map(present.map((link) => [link.index, link.name]));
    for (const ended of [...this.leaving].filter((index) => !this.names.has(index))) {
      this.leaving.delete(ended);
    }
    const links = present.filter(({ index }) => !this.leaving.has(index));
    this.indexes.clear();
    this.settled.clear();
    for (const link of present) {
      this.indexes.set(link.name, link.index);
      for (const object of toLinkObject(link).filter(({ kind }) => kind !== 'stray')) {
        this.settled.set(link.index, object);
      }
      this.nextIndex = Math.max(this.nextIndex, link.index + 1);
    }
    this.socket.execute(links.filter(({ up }) => !up).map(({ index }) => setLink(index, true)));
    this.listener.hasHeard();
    return links.flatMap(toLinkObject);
  }

  /**
   * Applies changes in order.
   * @param makeLink makes or resizes a link, because only the caller knows its other end. If it returns false, the link
   * cannot exist, and what depends on it is skipped
   * @returns the changes that took effect. Those of skipped links are missing, and those of links that a container
   * deleted meanwhile
   * @throws SkeinError of the first change that the kernel refused
   */
  apply(
    changes: readonly Change[],
    makeLink: (link: LinkObject, action: 'put' | 'resize') => boolean,
  ): readonly Change[] {
    this.listen();
    const removals = changes.filter(({ action }) => action === 'remove');
    this.socket.execute(
      removals.map(({ object }) => this.removal(object)),
      GONE,
    );
    const missing = new Set<string>();
    for (const { action, object } of changes) {
      if (object.type === 'link' && action !== 'remove') {
        if (makeLink(object, action)) {
          this.settled.set(this.indexOf(object.name), object);
        } else {
          missing.add(object.name);
        }
      }
    }
    const isThere = ({ action, object }: Change) => action === 'remove' || !missing.has(linkOf(object) ?? '');
    const lost = this.add(changes.filter(isThere));
    // The messages heard so far are about our own changes.
    this.listener.hasHeard();
    this.touched ||= lost.length > 0;
    for (const name of lost) {
      missing.add(name);
    }
    return changes.filter(isThere);
  }

  /**
   * Adds everything except links.
   * @returns links of tasks that are gone meanwhile: a container with NET_ADMIN may delete its end at any moment
   */
  private add(changes: readonly Change[]): readonly string[] {
    const links = new Map(
      changes.flatMap(({ action, object }) =>
        action === 'remove' || object.type === 'link'
          ? []
          : [[this.addition(object), linkOf(object) ?? ''] as const],
      ),
    );
    const lost = new Set<string>();
    const failed = this.socket.attempt([...links.keys()]).filter(({ errno }) => errno !== 0);
    for (const { request, errno, reason } of failed) {
      const link = links.get(request) ?? '';
      const name = errnoName(errno);
      if (name === 'ENODEV' && isTaskLink(link)) {
        lost.add(link);
      } else if (name !== 'EEXIST') {
        throw kernelError('netlink', errno, request.label, reason);
      }
    }
    return [...lost];
  }

  /** Index of an existing interface. */
  indexOf(name: string): number {
    const index = this.indexes.get(name);
    if (index === undefined) {
      throw new SkeinError('internal', 'link-unknown', `no interface ${name} in the network's namespace`);
    }
    return index;
  }

  private addition(object: Exclude<KernelObject, LinkObject>): Request {
    switch (object.type) {
      case 'address':
        return putAddress(this.indexOf(object.link), object.address);
      case 'route':
        return putRoute(this.toRoute(object));
      case 'neighbour':
        return putNeighbour(this.indexOf(object.link), object.address, object.mac);
      case 'forwarding':
        return putForwarding(this.indexOf(object.link), object.mac, object.address);
      case 'rule':
        return addRule(object);
    }
  }

  private removal(object: KernelObject): Request {
    switch (object.type) {
      case 'link':
        return deleteLink(this.indexOf(object.name), object.name);
      case 'address':
        return deleteAddress(this.indexOf(object.link), object.address);
      case 'route':
        return deleteRoute(object);
      case 'neighbour':
        return deleteNeighbour(this.indexOf(object.link), object.address);
      case 'forwarding':
        return deleteForwarding(this.indexOf(object.link), object.mac, object.address);
      case 'rule':
        return deleteRule(object);
    }
  }

  private toRoute(route: Extract<KernelObject, { type: 'route' }>): Parameters<typeof putRoute>[0] {
    return {
      destination: route.destination,
      table: route.table,
      type: route.kind,
      ...(route.mtu === undefined ? {} : { mtu: route.mtu }),
      ...(route.via === undefined ? {} : { via: route.via }),
      ...(route.link === undefined ? {} : { index: this.indexOf(route.link) }),
    };
  }
}

function toLinkObject(link: LinkState): LinkObject[] {
  const base = { type: 'link' as const, name: link.name, mac: link.mac, mtu: link.mtu };
  if (link.name === VXLAN_LINK && link.vxlan !== undefined) {
    return [{ ...base, kind: 'vxlan', vxlan: link.vxlan }];
  }
  if (link.name === UPLINK) {
    return [{ ...base, kind: 'uplink' }];
  }
  if (isTaskLink(link.name)) {
    return [{ ...base, kind: 'task' }];
  }
  return link.name === LOOPBACK || FALLBACK_LINKS.has(link.name) ? [] : [{ ...base, kind: 'stray' }];
}
