// What a network's namespace holds for the other nodes: the way to each of them and, in the routing mesh, the way back
// for answers. Pure.
import type { ViewNode } from '../../../shared/model/networks/view.ts';
import {
  VXLAN_LINK,
  hostCidr,
  innerAddress,
  innerAddress6,
  ipOf,
  nodeMark,
  returnPriority,
  returnTable,
  vtepMac,
} from './addressing.ts';
import type { KernelObject, RouteObject, RuleObject } from './kernel_state.ts';

export const MAIN_TABLE = 254;
export const ANYWHERE = '0.0.0.0/0';
export const ANYWHERE6 = '::/0';
/** A power of two near the root of the largest clusters' size, so a packet passes as few groups as rules of its group. */
const MARKS_PER_GROUP = 64;
const ALL_BITS = 0xffff_ffff;
/** Shortcuts come before the rules of the peers. The kernel's own rule leads to the main table. */
const PRIORITY = { unmarked: 998, groups: 999, main: 32_766 } as const;

/** Everything that the objects of a peer depend on, besides the peer. */
export interface NetworkKind {
  readonly isIngress: boolean;
  readonly hasV6: boolean;
}

export function peerObjects({ overlayIndex, vtepAddress }: ViewNode, kind: NetworkKind): KernelObject[] {
  const link = VXLAN_LINK;
  const mac = vtepMac(overlayIndex);
  const inner = innerAddress(overlayIndex);
  const inner6 = innerAddress6(overlayIndex);
  const objects: KernelObject[] = [
    { type: 'route', destination: hostCidr(inner), table: MAIN_TABLE, kind: 'unicast', link },
    { type: 'neighbour', link, address: inner, mac },
    { type: 'forwarding', link, mac, address: plain(vtepAddress) },
  ];
  if (kind.hasV6) {
    objects.push({ type: 'neighbour', link, address: inner6, mac });
  }
  if (kind.isIngress) {
    const table = returnTable(overlayIndex);
    const priority = returnPriority(overlayIndex);
    const fwmark = nodeMark(overlayIndex);
    objects.push(routeVia(ANYWHERE, table, inner, link), { type: 'rule', priority, fwmark, table });
    if (kind.hasV6) {
      objects.push(routeVia(ANYWHERE6, table, inner6, link));
      objects.push({ type: 'rule', priority, fwmark, table, six: true });
    }
  }
  return objects;
}

/**
 * The kernel tries one rule after the other for every packet, and the mesh has a rule for each peer. With these rules, a
 * packet without a mark skips all of them, and a marked one jumps to its group. They change no packet's route, so one
 * may be missing for a moment.
 */
export function shortcutRules(peers: readonly ViewNode[], { isIngress, hasV6 }: NetworkKind): RuleObject[] {
  if (!isIngress || peers.length <= MARKS_PER_GROUP) {
    return [];
  }
  const firsts = new Map<number, number>();
  for (const { overlayIndex } of peers) {
    const mark = nodeMark(overlayIndex);
    const group = mark - (mark % MARKS_PER_GROUP);
    firsts.set(group, Math.min(firsts.get(group) ?? PRIORITY.main, returnPriority(overlayIndex)));
  }
  // The first group follows the shortcuts anyway. Its rule could not be removed, because the kernel then takes 0 for any mark.
  firsts.delete(0);
  const rules = [
    jump(PRIORITY.unmarked, 0, ALL_BITS, PRIORITY.main),
    ...Array.from(firsts, ([group, first]) =>
      jump(PRIORITY.groups, group, ALL_BITS - (MARKS_PER_GROUP - 1), first),
    ),
  ];
  return hasV6 ? [...rules, ...rules.map((rule): RuleObject => ({ ...rule, six: true }))] : rules;
}

function jump(priority: number, fwmark: number, mask: number, target: number): RuleObject {
  return { type: 'rule', priority, table: 0, fwmark, jump: { mask, target } };
}

export function routeVia(destination: string, table: number, via: string, link: string): RouteObject {
  return { type: 'route', destination, table, kind: 'unicast', via, link };
}

/** The address as the kernel's tables show it. */
export function plain(address: string): string {
  return ipOf([address])[0] ?? address;
}
