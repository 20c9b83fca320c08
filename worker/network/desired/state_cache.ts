// Computes the desired state of a network again at each change, at the cost of what changed. Unchanged pieces are
// reused, and each step names the objects that may differ from the last. Pure, with a memory.
import { type Sliced, visited } from '../../../shared/async/slices.ts';
import type { ViewEndpoint, ViewService } from '../../../shared/model/networks/view.ts';
import type { Backend } from './balance.ts';
import { type Change, type KernelObject, type KernelState, diff, keyOf } from './kernel_state.ts';
import {
  type LocalAttachment,
  type DesiredNetwork,
  type NetworkInput,
  type DesiredPiece,
  desiredBalance,
  nodePiece,
  servicePiece,
  taskPiece,
  surroundingsOf,
} from './network_state.ts';
import { PeerCache } from './peer_cache.ts';

type Objects = readonly KernelObject[];

export interface DesiredStep {
  /** The next step changes `state` in place. */
  readonly desired: DesiredNetwork;
  /** Keys of objects that may differ from the last step; undefined: all. */
  readonly touched: ReadonlySet<string> | undefined;
  /** Endpoints that the last step balanced and this one does not. */
  readonly gone: readonly string[];
  /** Endpoints that the changed pieces of this step balance. */
  readonly balanced: ReadonlySet<string>;
  /** Those of `balanced` that get no new connections. */
  readonly draining: ReadonlySet<string>;
}

interface Remembered {
  /** What the piece was made from, for comparison. */
  readonly source: ViewService | LocalAttachment | string;
  readonly piece: DesiredPiece;
}

export class NetworkStateCache {
  private pieces = new Map<string, Remembered>();
  private state = new Map<string, KernelObject>();
  /** Two pieces want the same object. Only the whole state tells which one wins. */
  private contested = true;
  private frame = '';
  private peers = new PeerCache();
  /** How often the pieces balance each address. Another service may take an address over. */
  private readonly uses = new Map<string, number>();

  /** The work must be run to its end before the next call. */
  *next(input: NetworkInput): Sliced<DesiredStep> {
    const frame = frameOf(input);
    const before = this.pieces;
    const isFramed = frame === this.frame;
    if (!isFramed) {
      this.frame = frame;
      this.peers = new PeerCache();
      this.contested = true;
    }
    const peers = yield* this.peers.next(input);
    this.pieces = this.collect(input, isFramed ? before : new Map(), peers.nodeIds);
    const pieces = Array.from(this.pieces.values(), ({ piece }) => piece);
    const [old, fresh] = [missingPieces(before, this.pieces), missingPieces(this.pieces, before)];
    const endpoints = this.recount(old, fresh);
    const balance = desiredBalance(input, pieces, this.peers.origins);
    const touched = this.contested
      ? undefined
      : yield* this.advance([...peers.old, ...old.map(objectsOf)], [...peers.fresh, ...fresh.map(objectsOf)]);
    if (touched === undefined) {
      const [own = [], ...others] = pieces.map(objectsOf);
      yield* this.rebuild([own, ...this.peers.all(), ...others]);
    }
    return { desired: { state: this.state, balance }, touched, ...endpoints };
  }

  private recount(
    old: readonly DesiredPiece[],
    fresh: readonly DesiredPiece[],
  ): Pick<DesiredStep, 'gone' | 'balanced' | 'draining'> {
    const backends = fresh.flatMap(backendsOf);
    const balanced = backends.map(({ address }) => address);
    const draining = backends.filter((backend) => backend.draining).map(({ address }) => address);
    for (const address of balanced) {
      this.uses.set(address, (this.uses.get(address) ?? 0) + 1);
    }
    const gone: string[] = [];
    for (const address of old.flatMap(balancedAddresses)) {
      const left = (this.uses.get(address) ?? 0) - 1;
      if (left > 0) {
        this.uses.set(address, left);
      } else {
        this.uses.delete(address);
        gone.push(address);
      }
    }
    return { gone, balanced: new Set(balanced), draining: new Set(draining) };
  }

  /** The present pieces, in order of precedence. Pieces whose source and peers did not change are reused. */
  private collect(
    input: NetworkInput,
    before: ReadonlyMap<string, Remembered>,
    changedPeers: ReadonlySet<string>,
  ): Map<string, Remembered> {
    const around = surroundingsOf(input, this.peers);
    const pieces = new Map<string, Remembered>();
    const add = (
      key: string,
      source: Remembered['source'],
      isSame: boolean,
      make: () => DesiredPiece,
    ): void => {
      const held = before.get(key);
      pieces.set(key, held !== undefined && isSame ? held : { source, piece: make() });
    };
    add('node', this.frame, true, () => nodePiece(input));
    for (const local of input.locals) {
      const key = `task ${local.taskId}`;
      add(key, local, before.get(key)?.source === local, () => taskPiece(local, input));
    }
    for (const service of input.view.services) {
      const key = `service ${service.serviceId}`;
      const held = before.get(key)?.source;
      const isSame = typeof held === 'object' && 'serviceId' in held && sameService(held, service);
      const hasMoved =
        changedPeers.size > 0 && service.endpoints.some(({ nodeId }) => changedPeers.has(nodeId));
      add(key, service, isSame && !hasMoved, () => servicePiece(service, around));
    }
    return pieces;
  }

  /** Updates the state by the changed pieces. Undefined if they touch objects of other pieces. */
  private *advance(old: readonly Objects[], fresh: readonly Objects[]): Sliced<Set<string> | undefined> {
    const touched = new Set<string>();
    yield* visited(old.flat(), (object) => {
      const key = keyOf(object);
      touched.add(key);
      this.state.delete(key);
    });
    yield* visited(fresh.flat(), (object) => touched.add(this.put(object)));
    return this.contested ? undefined : touched;
  }

  private *rebuild(pieces: readonly Objects[]): Sliced<void> {
    this.state = new Map();
    this.contested = false;
    yield* visited(pieces.flat(), (object) => this.put(object));
  }

  /** The first object with a key wins. Returns the key. */
  private put(object: KernelObject): string {
    const key = keyOf(object);
    if (this.state.has(key)) {
      this.contested = true;
    } else {
      this.state.set(key, object);
    }
    return key;
  }
}

function objectsOf({ objects }: DesiredPiece): Objects {
  return objects;
}

/** Everything that all pieces depend on. If it changes, all are computed again. */
function frameOf({ view, identity, transfer, mtu, uplinkMtu, tunnel }: NetworkInput): string {
  const { vni, subnets, ingress } = view;
  return JSON.stringify([vni, subnets, ingress, identity, transfer, mtu, uplinkMtu, tunnel]);
}

/** The pieces of `these` that `others` lacks. */
function missingPieces(
  these: ReadonlyMap<string, Remembered>,
  others: ReadonlyMap<string, Remembered>,
): DesiredPiece[] {
  const missing: DesiredPiece[] = [];
  for (const [key, held] of these) {
    if (others.get(key) !== held) {
      missing.push(held.piece);
    }
  }
  return missing;
}

/** Of both families. */
export function balancedAddresses(piece: Pick<DesiredPiece, 'vips' | 'ports'>): string[] {
  return backendsOf(piece).map(({ address }) => address);
}

function backendsOf({ vips, ports }: Pick<DesiredPiece, 'vips' | 'ports'>): Backend[] {
  // The ports of a range share their lists.
  const lists = new Set([
    ...vips.map(({ backends }) => backends),
    ...ports.flatMap(({ backends, backends6 }) => [backends, backends6]),
  ]);
  return [...lists].flat();
}

/** Compares all fields that matter here. Written by hand, because a thousand endpoints are compared at every change. */
function sameService(one: ViewService, other: ViewService): boolean {
  return (
    one === other ||
    (sameList(one.virtualIps, other.virtualIps, Object.is) &&
      sameList(one.endpoints, other.endpoints, sameEndpoint) &&
      JSON.stringify(one.ports) === JSON.stringify(other.ports))
  );
}

function sameEndpoint(one: ViewEndpoint, other: ViewEndpoint): boolean {
  return (
    one.nodeId === other.nodeId &&
    one.state === other.state &&
    sameList(one.addresses, other.addresses, Object.is) &&
    (one.ports === other.ports || JSON.stringify(one.ports) === JSON.stringify(other.ports))
  );
}

function sameList<T>(one: readonly T[], other: readonly T[], same: (a: T, b: T) => boolean): boolean {
  return one.length === other.length && one.every((item, index) => same(item, other[index] as T));
}

/**
 * Changes that turn `actual` into the step's state.
 * @param isSynced `actual` is what the last step wanted, except for changes by others. Then only objects that this step
 * touched are compared
 */
export function* changesOf(
  actual: KernelState,
  { desired, touched }: DesiredStep,
  isSynced: boolean,
): Sliced<Change[]> {
  if (!isSynced || touched === undefined) {
    return yield* diff(actual, desired.state);
  }
  const changes = yield* diff(yield* only(actual, touched), yield* only(desired.state, touched));
  // Objects of other pieces disappear with a shared link.
  const isShared = ({ object }: Change): boolean => object.type === 'link' && object.kind !== 'task';
  return changes.some(isShared) ? yield* diff(actual, desired.state) : changes;
}

function* only(state: KernelState, keys: ReadonlySet<string>): Sliced<KernelState> {
  const part = new Map<string, KernelObject>();
  yield* visited(keys, (key) => {
    const object = state.get(key);
    if (object !== undefined) {
      part.set(key, object);
    }
  });
  return part;
}
