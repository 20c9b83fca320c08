// Builds requests to rtnetlink that say where packets go: routes, rules, neighbours and forwarding entries. Pure.
import { attribute, type Request, u32, u8 } from './netlink_message.ts';
import {
  ADD,
  AF,
  familyOf,
  FRA,
  macBytes,
  NDA,
  NTF_SELF,
  NUD_PERMANENT,
  parseCidr,
  PUT,
  RTA,
  RTAX_MTU,
  RTM,
  RTN,
  RTPROT_SKEIN,
} from './rtnetlink.ts';
import { addressBytes } from '../sockets/socket.ts';

const RTNH_F_ONLINK = 4;

/** In a deletion: any scope. */
const RT_SCOPE_NOWHERE = 255;
const FR_ACT = { TO_TBL: 1, GOTO: 2 } as const;

export interface RouteSpec {
  /** CIDR. */
  readonly destination: string;
  readonly table: number;
  readonly type: 'unicast' | 'unreachable';
  readonly via?: string;
  readonly index?: number;
  readonly source?: string;
  readonly mtu?: number;
  /** Only routes of other programs have one. */
  readonly metric?: number;
}

export interface RuleSpec {
  readonly priority: number;
  readonly table: number;
  readonly fwmark?: number;
  /** CIDR. */
  readonly from?: string;
  /** A rule for IPv6. Absent: for IPv4. */
  readonly six?: true;
  /** In place of a table: the mask of `fwmark`, and the priority of the next rule to try. */
  readonly jump?: { readonly mask: number; readonly target: number };
}

function routeRequest(type: number, flags: number, route: RouteSpec): Request {
  const { address, length } = parseCidr(route.destination);
  const SCOPE = route.via === undefined && route.type === 'unicast' ? 253 : 0;
  const fixed = Buffer.alloc(12);
  fixed.writeUInt8(familyOf(address), 0);
  fixed.writeUInt8(length, 1);
  fixed.writeUInt8(route.table < 256 ? route.table : 0, 4);
  fixed.writeUInt8(RTPROT_SKEIN, 5);
  fixed.writeUInt8(SCOPE, 6);
  fixed.writeUInt8(route.type === 'unicast' ? RTN.UNICAST : RTN.UNREACHABLE, 7);
  fixed.writeUInt32LE(route.via === undefined ? 0 : RTNH_F_ONLINK, 8);
  return {
    type,
    flags,
    fixed,
    attributes: [
      ...(length === 0 ? [] : [attribute(RTA.DST, addressBytes(address))]),
      attribute(RTA.TABLE, u32(route.table)),
      ...(route.via === undefined ? [] : [attribute(RTA.GATEWAY, addressBytes(route.via))]),
      ...(route.index === undefined ? [] : [attribute(RTA.OIF, u32(route.index))]),
      ...(route.source === undefined ? [] : [attribute(RTA.PREFSRC, addressBytes(route.source))]),
      ...(route.mtu === undefined ? [] : [attribute(RTA.METRICS, [attribute(RTAX_MTU, u32(route.mtu))])]),
    ],
    label: `route ${route.destination} table ${route.table}`,
  };
}

export function putRoute(route: RouteSpec): Request {
  return routeRequest(RTM.NEWROUTE, PUT, route);
}

/** Deletes a route of any program and type, by destination, table and metric. */
export function deleteRoute(route: Pick<RouteSpec, 'destination' | 'table' | 'metric'>): Request {
  const { address, length } = parseCidr(route.destination);
  const fixed = Buffer.alloc(12);
  fixed.writeUInt8(familyOf(address), 0);
  fixed.writeUInt8(length, 1);
  fixed.writeUInt8(route.table < 256 ? route.table : 0, 4);
  fixed.writeUInt8(RT_SCOPE_NOWHERE, 6);
  return {
    type: RTM.DELROUTE,
    flags: 0,
    fixed,
    attributes: [
      ...(length === 0 ? [] : [attribute(RTA.DST, addressBytes(address))]),
      attribute(RTA.TABLE, u32(route.table)),
      ...(route.metric === undefined ? [] : [attribute(RTA.PRIORITY, u32(route.metric))]),
    ],
    label: `route ${route.destination} table ${route.table} removal`,
  };
}

function neighbourFixed(family: number, index: number, flags: number): Uint8Array {
  const out = Buffer.alloc(12);
  out.writeUInt8(family, 0);
  out.writeInt32LE(index, 4);
  out.writeUInt16LE(NUD_PERMANENT, 8);
  out.writeUInt8(flags, 10);
  return out;
}

export function putNeighbour(index: number, address: string, mac: string): Request {
  return {
    type: RTM.NEWNEIGH,
    flags: PUT,
    fixed: neighbourFixed(familyOf(address), index, 0),
    attributes: [attribute(NDA.DST, addressBytes(address)), attribute(NDA.LLADDR, macBytes(mac))],
    label: `neighbour ${address}`,
  };
}

export function deleteNeighbour(index: number, address: string): Request {
  return {
    type: RTM.DELNEIGH,
    flags: 0,
    fixed: neighbourFixed(familyOf(address), index, 0),
    attributes: [attribute(NDA.DST, addressBytes(address))],
    label: `neighbour ${address} removal`,
  };
}

function forwardingRequest(type: number, flags: number, index: number, mac: string, vtep: string): Request {
  return {
    type,
    flags,
    fixed: neighbourFixed(AF.BRIDGE, index, NTF_SELF),
    attributes: [attribute(NDA.LLADDR, macBytes(mac)), attribute(NDA.DST, addressBytes(vtep))],
    label: `forwarding entry ${mac} to ${vtep}`,
  };
}

export function putForwarding(index: number, mac: string, vtep: string): Request {
  return forwardingRequest(RTM.NEWNEIGH, PUT, index, mac, vtep);
}

export function deleteForwarding(index: number, mac: string, vtep: string): Request {
  return forwardingRequest(RTM.DELNEIGH, 0, index, mac, vtep);
}

function ruleRequest(type: number, flags: number, rule: RuleSpec): Request {
  const from = rule.from === undefined ? undefined : parseCidr(rule.from);
  const fixed = Buffer.alloc(12);
  fixed.writeUInt8(rule.six ? AF.INET6 : AF.INET, 0);
  fixed.writeUInt8(from?.length ?? 0, 2);
  fixed.writeUInt8(rule.table < 256 ? rule.table : 0, 4);
  fixed.writeUInt8(rule.jump === undefined ? FR_ACT.TO_TBL : FR_ACT.GOTO, 7);
  return {
    type,
    flags,
    fixed,
    attributes: [
      attribute(FRA.PRIORITY, u32(rule.priority)),
      ...(from === undefined ? [] : [attribute(FRA.SRC, addressBytes(from.address))]),
      ...(rule.fwmark === undefined ? [] : [attribute(FRA.FWMARK, u32(rule.fwmark))]),
      ...(rule.jump === undefined
        ? [attribute(FRA.TABLE, u32(rule.table))]
        : [attribute(FRA.FWMASK, u32(rule.jump.mask)), attribute(FRA.GOTO, u32(rule.jump.target))]),
      // A deletion without it also matches rules of other programs.
      ...(type === RTM.NEWRULE ? [attribute(FRA.PROTOCOL, u8(RTPROT_SKEIN))] : []),
    ],
    label: `rule ${rule.priority} to ${rule.jump === undefined ? `table ${rule.table}` : `rule ${rule.jump.target}`}`,
  };
}

export function addRule(rule: RuleSpec): Request {
  return ruleRequest(RTM.NEWRULE, ADD, rule);
}

export function deleteRule(rule: RuleSpec): Request {
  return ruleRequest(RTM.DELRULE, 0, rule);
}
