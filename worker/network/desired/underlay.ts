// What the network between the hosts allows an overlay: packet size, IPv6, and the peers within reach. Pure.
import { cidrsOverlap, parseCidr } from '../../../shared/model/networks/cidr.ts';
import { isEncrypted } from '../../../shared/model/networks/network.ts';
import type { NetworkView, ViewNode } from '../../../shared/model/networks/view.ts';
import type { OverlayIdentity } from '../api.ts';
import { encryptedMtu } from './encrypted.ts';

/** IP 20 or 40, UDP 8, VXLAN 8, and the inner Ethernet header 14 (RFC 7348). */
const OVERHEAD_BYTES = { 4: 50, 6: 70 } as const;
/** RFC 8200: every link with IPv6 takes packets of so many bytes. The kernel has no IPv6 on smaller links. */
export const IPV6_MTU_MIN = 1280;
/** RFC 791. */
const IPV4_MTU_MIN = 68;
/** Docker's driver option to ask for a smaller MTU. */
export const MTU_OPTION = 'com.docker.network.driver.mtu';

export function fitsIpv6(mtu: number): boolean {
  return mtu >= IPV6_MTU_MIN;
}

export function overlayMtu(view: NetworkView, vtepAddress: string, underlayMtu: number): number {
  const most = view.vni === 0 ? underlayMtu : largestInside(view, familyOf(vtepAddress), underlayMtu);
  const asked = Number(view.driverOptions[MTU_OPTION] ?? Number.NaN);
  return Number.isInteger(asked) && asked >= IPV4_MTU_MIN ? Math.min(asked, most) : most;
}

function largestInside({ driverOptions }: NetworkView, family: 4 | 6, underlayMtu: number): number {
  return isEncrypted(driverOptions)
    ? encryptedMtu(underlayMtu, family)
    : underlayMtu - OVERHEAD_BYTES[family];
}

/** Other nodes with an address of the tunnel's family. A tunnel has only one. */
export function reachablePeers({ nodes }: NetworkView, identity: OverlayIdentity): readonly ViewNode[] {
  const isOfFamily = sameFamilyAs(identity.vtepAddress);
  return nodes.filter(({ nodeId, vtepAddress }) => nodeId !== identity.nodeId && isOfFamily(vtepAddress));
}

export interface UnderlayFacts {
  readonly identity: OverlayIdentity;
  readonly mtu: number;
  readonly hasRoute: (address: string) => boolean;
  /** CIDRs that the host's own routes lead to. */
  readonly around: readonly string[];
}

/** What keeps the network from working on this node, one line each. skein cannot repair any of it. */
export function underlayProblems(view: NetworkView, facts: UnderlayFacts): string[] {
  const { identity, mtu, hasRoute, around } = facts;
  const others = view.nodes.filter(({ nodeId }) => nodeId !== identity.nodeId);
  return [
    // The ingress network has IPv6 although nobody asked for it.
    ...(view.ingress ? [] : lostIpv6(view, mtu)),
    ...others.flatMap((node) => unreachableReason(node, identity, hasRoute) ?? []),
    ...view.subnets.flatMap(({ subnet }) =>
      around
        .filter((cidr) => overlap(subnet, cidr))
        .map(
          (cidr) =>
            `subnet ${subnet} overlaps with ${cidr}, which this host has routes to: tasks of the network do not reach what is there`,
        ),
    ),
  ];
}

export function lostIpv6({ subnets }: NetworkView, mtu: number): string[] {
  return !fitsIpv6(mtu) && subnets.some(({ subnet }) => subnet.includes(':'))
    ? [`no IPv6 here: packets of ${mtu} bytes fit the overlay, IPv6 needs ${IPV6_MTU_MIN}`]
    : [];
}

/** Why this host cannot even send to the node; undefined if it can. */
export function unreachableReason(
  { nodeId, vtepAddress }: ViewNode,
  identity: OverlayIdentity,
  hasRoute: UnderlayFacts['hasRoute'],
): string | undefined {
  if (familyOf(vtepAddress) !== familyOf(identity.vtepAddress)) {
    return `node ${nodeId} has the data path address ${vtepAddress}, this one ${identity.vtepAddress}: give both one family (--data-path-addr)`;
  }
  return hasRoute(vtepAddress)
    ? undefined
    : `no route to ${vtepAddress}, the data path address of node ${nodeId}`;
}

function overlap(one: string, other: string): boolean {
  const [left, right] = [parseCidr(one), parseCidr(other)];
  return left !== undefined && right !== undefined && cidrsOverlap(left, right);
}

function familyOf(address: string): 4 | 6 {
  return address.includes(':') ? 6 : 4;
}

function sameFamilyAs(address: string): (other: string) => boolean {
  const family = familyOf(address);
  return (other) => familyOf(other) === family;
}
