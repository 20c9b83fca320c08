// The kernel state of one namespace as plain values, and the difference between two such states as an ordered list of
// changes. Pure and printable: links have names, not numbers.
import { type Sliced, visited } from '../../../shared/async/slices.ts';
import { VXLAN_LINK } from './addressing.ts';
import { fitsIpv6 } from './underlay.ts';

/** Among 5,000 rules, the kernel needs up to half a millisecond to change one. */
const PORTION_MAX = 64;

export interface LinkObject {
  readonly type: 'link';
  readonly name: string;
  /** `stray`: made by somebody else, to be removed. Never part of a desired state. */
  readonly kind: 'vxlan' | 'uplink' | 'task' | 'stray';
  readonly mac: string;
  readonly mtu: number;
  readonly vxlan?: { readonly vni: number; readonly local: string; readonly port: number };
}

export interface AddressObject {
  readonly type: 'address';
  readonly link: string;
  /** CIDR. */
  readonly address: string;
}

export interface RouteObject {
  readonly type: 'route';
  /** CIDR. */
  readonly destination: string;
  readonly table: number;
  readonly kind: 'unicast' | 'unreachable';
  readonly via?: string;
  readonly link?: string;
  /** Absent: that of the link. */
  readonly mtu?: number;
  /** Only on routes that somebody else made. */
  readonly metric?: number;
}

export interface NeighbourObject {
  readonly type: 'neighbour';
  readonly link: string;
  readonly address: string;
  readonly mac: string;
}

/** A VXLAN forwarding entry: frames to `mac` travel to the VTEP `address`. */
export interface ForwardingObject {
  readonly type: 'forwarding';
  readonly link: string;
  readonly mac: string;
  readonly address: string;
}

export interface RuleObject {
  readonly type: 'rule';
  readonly priority: number;
  readonly table: number;
  readonly fwmark?: number;
  /** CIDR. */
  readonly from?: string;
  /** Set for IPv6; absent: IPv4. */
  readonly six?: true;
  /** Packets whose mark equals `fwmark` in these bits go on at the rule of this priority. `table` is 0 then. */
  readonly jump?: { readonly mask: number; readonly target: number };
}

export type KernelObject =
  LinkObject | AddressObject | RouteObject | NeighbourObject | ForwardingObject | RuleObject;

/** Objects by `keyOf`. */
export type KernelState = ReadonlyMap<string, KernelObject>;

/**
 * `put` adds or replaces in place. `remove` comes first if the kernel cannot replace the object. `resize` changes the
 * MTU of an existing link, and everything on the link stays.
 */
export interface Change {
  readonly action: 'put' | 'remove' | 'resize';
  readonly object: KernelObject;
}

/** Identity of the object in the kernel: two objects with the same key cannot exist side by side. */
export function keyOf(object: KernelObject): string {
  switch (object.type) {
    case 'link':
      return `link ${object.name}`;
    case 'address':
      return `address ${object.address} ${object.link}`;
    case 'route':
      return `route ${object.destination} table ${object.table}${metricText(object)}`;
    case 'neighbour':
      return `neighbour ${object.address} ${object.link}`;
    case 'forwarding':
      return `forwarding ${object.mac} ${object.link}`;
    case 'rule':
      return `rule${object.six ? '6' : ''} ${object.priority} ${actionText(object)}`;
  }
}

function actionText({ table, fwmark, jump }: RuleObject): string {
  return jump === undefined
    ? `table ${table}`
    : `fwmark ${fwmark}/0x${jump.mask.toString(16)} goto ${jump.target}`;
}

function metricText({ metric }: RouteObject): string {
  return metric === undefined ? '' : ` metric ${metric}`;
}

/** Name of the link that the object is, or belongs to. */
export function linkOf(object: KernelObject): string | undefined {
  return object.type === 'link' ? object.name : 'link' in object ? object.link : undefined;
}

export function stateOf(objects: Iterable<KernelObject>): Map<string, KernelObject> {
  const state = new Map<string, KernelObject>();
  for (const object of objects) {
    state.set(keyOf(object), object);
  }
  return state;
}

/** The state after the changes. Changes `state` itself. */
export function appliedTo(
  state: Map<string, KernelObject>,
  changes: readonly Change[],
): Map<string, KernelObject> {
  const removed = changes.filter(({ action }) => action === 'remove').map(({ object }) => object);
  const lost = new Set(removed.flatMap((object) => (object.type === 'link' ? object.name : [])));
  for (const object of removed) {
    state.delete(keyOf(object));
  }
  for (const [key, object] of lost.size === 0 ? [] : state) {
    if ('link' in object && object.link !== undefined && lost.has(object.link)) {
      state.delete(key);
    }
  }
  for (const { action, object } of changes) {
    if (action !== 'remove') {
      state.set(keyOf(object), object);
    }
  }
  return state;
}

/** Rules come before their tables, because the kernel walks all tables of IPv6 for each new rule. */
const PUT_ORDER: readonly KernelObject['type'][] = [
  'link',
  'address',
  'neighbour',
  'forwarding',
  'rule',
  'route',
];

/**
 * Changes that turn `actual` into `desired`. Removals come first, and dependent objects before their links. Additions
 * follow in the opposite order. Objects disappear with a removed link, and are added again if desired.
 */
export function* diff(actual: KernelState, desired: KernelState): Sliced<Change[]> {
  const removals = PUT_ORDER.map((): Change[] => []);
  const puts = PUT_ORDER.map((): Change[] => []);
  const lost = new Set<string>();
  yield* visited(actual.values(), (object) => {
    if (object.type === 'link') {
      const wanted = desired.get(keyOf(object));
      if (wanted === undefined || !sameButSize(object, wanted)) {
        lost.add(object.name);
      }
    }
  });
  const survives = (object: KernelObject): boolean => lost.size === 0 || !lost.has(linkOf(object) ?? '');
  yield* visited(actual, ([key, object]) => {
    const wanted = desired.get(key);
    const replaced = wanted !== undefined && !REPLACEABLE.has(object.type) && !sameButSize(object, wanted);
    if ((wanted === undefined || replaced) && (object.type === 'link' || survives(object))) {
      removals[PUT_ORDER.indexOf(object.type)]?.push({ action: 'remove', object });
    }
  });
  yield* visited(desired, ([key, object]) => {
    const present = actual.get(key);
    if (present === undefined || !survives(present) || !sameObject(present, object)) {
      const isThere = present?.type === 'link' && survives(present);
      puts[PUT_ORDER.indexOf(object.type)]?.push({ action: isThere ? 'resize' : 'put', object });
    }
  });
  return [...removals.toReversed(), ...puts].flat();
}

/**
 * Splits the changes of `diff`, so that other work can be done in between. A node has few links. Their changes stay in one
 * portion, because objects are skipped if their link cannot be made. The rest grows with the cluster.
 */
export function portionsOf(changes: readonly Change[]): (readonly Change[])[] {
  if (changes.length <= PORTION_MAX) {
    return [changes];
  }
  const isRemote = ({ object }: Change): boolean =>
    object.type === 'rule' || (object.type !== 'link' && object.link === VXLAN_LINK);
  const remote = (action: Change['action']): Change[][] => {
    const all = changes.filter((change) => change.action === action && isRemote(change));
    return Array.from({ length: Math.ceil(all.length / PORTION_MAX) }, (_, index) =>
      all.slice(index * PORTION_MAX, (index + 1) * PORTION_MAX),
    );
  };
  return [...remote('remove'), changes.filter((change) => !isRemote(change)), ...remote('put')];
}

/** The kernel replaces these in one step, so nothing is missing in between. */
const REPLACEABLE: ReadonlySet<KernelObject['type']> = new Set(['route', 'neighbour', 'forwarding']);

/**
 * Whether only the MTU differs. If the MTU gets too small for IPv6, the kernel removes all of IPv6 from the link, here
 * and in the task. The link then counts as another one.
 */
function sameButSize(one: KernelObject, other: KernelObject): boolean {
  const isResized = one.type === 'link' && other.type === 'link' && fitsIpv6(one.mtu) === fitsIpv6(other.mtu);
  return sameObject(isResized ? { ...one, mtu: other.mtu } : one, other);
}

export function sameObject(one: KernelObject, other: KernelObject): boolean {
  // Field by field, because a thousand endpoints are compared at every change.
  const [fields, others] = [one as unknown as Fields, other as unknown as Fields];
  const names = Object.keys(fields);
  return (
    names.length === Object.keys(others).length &&
    names.every((name) => sameValue(fields[name], others[name]))
  );
}

type Fields = Readonly<Record<string, unknown>>;

function sameValue(one: unknown, other: unknown): boolean {
  return one === other || (typeof one === 'object' && JSON.stringify(one) === JSON.stringify(other));
}

/** One line, for logs and for `network check`. */
export function describeObject(object: KernelObject): string {
  switch (object.type) {
    case 'link': {
      const tunnel = object.vxlan;
      const extra =
        tunnel === undefined ? '' : ` vni ${tunnel.vni} local ${tunnel.local || 'any'} port ${tunnel.port}`;
      return `link ${object.name} ${object.kind} mac ${object.mac} mtu ${object.mtu}${extra}`;
    }
    case 'address':
      return `address ${object.address} dev ${object.link}`;
    case 'route': {
      const via = object.via === undefined ? '' : ` via ${object.via}`;
      const dev = object.link === undefined ? '' : ` dev ${object.link}`;
      return `route ${object.kind} ${object.destination} table ${object.table}${via}${dev}${metricText(object)}`;
    }
    case 'neighbour':
      return `neighbour ${object.address} mac ${object.mac} dev ${object.link}`;
    case 'forwarding':
      return `forwarding ${object.mac} to ${object.address} dev ${object.link}`;
    case 'rule': {
      const from = object.from === undefined ? '' : ` from ${object.from}`;
      const mark = object.fwmark === undefined || object.jump !== undefined ? '' : ` fwmark ${object.fwmark}`;
      return `rule${object.six ? '6' : ''} ${object.priority}${from}${mark} ${actionText(object)}`;
    }
  }
}
