// Computes the IPsec associations and policies that the host should have, from the peers and keys of the encrypted
// networks. Also computes the changes from what the kernel has. Pure; knows nothing of netlink.
import type { NetworkKey } from '../../../shared/model/networks/network_keys.ts';
import { same } from '../../../shared/model/same.ts';
import type { XfrmPolicy, XfrmState } from '../../kernel/netlink/xfrm.ts';
import { hostCidr } from '../desired/addressing.ts';
import { TAG_BITS } from '../desired/encrypted.ts';
import { ALGORITHM, type End, pairKey, spiOf } from './derive.ts';

/** Marks skein's associations ("sk"). */
export const REQID = 0x736b;
/** These mark skein's policies. The one that blocks packets comes after those of the peers. */
const PEER_PRIORITY = 0x736b01;
const BLOCK_PRIORITY = 0x736b02;
/** Packets may overtake each other on a fast link with many queues. */
const REPLAY_WINDOW = 1024;
const ANY = { 4: '0.0.0.0', 6: '::' } as const;

/** A node with the address that others send to. */
export interface Node extends End {
  /** Underlay address of its VTEP. */
  readonly address: string;
}

export interface EncryptionInput {
  readonly self: Node;
  readonly peers: readonly Node[];
  readonly keys: readonly NetworkKey[];
  /** Epoch of the key to send with. */
  readonly sending: number;
  /** UDP port of the encrypted networks' VXLAN. */
  readonly port: number;
}

/** A desired association, and what its key was derived from besides this node's incarnation. */
export interface DesiredAssociation {
  readonly state: XfrmState;
  readonly use: KeyUse;
}

/** Each use may be installed only once: a second packet counter under the same key would repeat nonces. */
export interface KeyUse {
  readonly direction: 'in' | 'out';
  readonly peerId: string;
  readonly peerIncarnation: string;
  readonly epoch: number;
}

export interface DesiredXfrm {
  /** Keyed by `stateKey`. */
  readonly states: ReadonlyMap<string, DesiredAssociation>;
  /** Keyed by `policyKey`. */
  readonly policies: ReadonlyMap<string, XfrmPolicy>;
}

/** What the parts of all peers depend on. */
type Frame = Omit<EncryptionInput, 'peers'>;

/** What one peer adds. */
interface PeerXfrm {
  readonly states: readonly (readonly [key: string, wanted: DesiredAssociation])[];
  readonly policy: XfrmPolicy;
}

export const NOTHING_ENCRYPTED: DesiredXfrm = { states: new Map(), policies: new Map() };

/** The kernel tells associations apart by this. */
export function stateKey({ dst, spi }: Pick<XfrmState, 'dst' | 'spi'>): string {
  return `${dst} 0x${spi.toString(16)}`;
}

export function policyKey({ dir, selector }: Pick<XfrmPolicy, 'dir' | 'selector'>): string {
  return `${dir} ${selector.src} ${selector.dst} ${selector.port}`;
}

export function useKey({ direction, peerId, peerIncarnation, epoch }: KeyUse): string {
  return `${direction} ${peerId} ${peerIncarnation} ${epoch}`;
}

/** Remembers the part of each peer, because deriving its keys takes a tenth of a millisecond. */
export class XfrmPlanner {
  private frame: Frame | undefined;
  private parts = new Map<string, PeerXfrm>();

  plan({ peers, ...frame }: EncryptionInput): DesiredXfrm {
    const { self } = frame;
    const known = same(frame, this.frame) ? this.parts : undefined;
    this.frame = frame;
    this.parts = new Map();
    // A tunnel has one address family.
    const isV6 = self.address.includes(':');
    for (const peer of peers) {
      const { nodeId, address, overlayIndex, incarnation } = peer;
      if (nodeId !== self.nodeId && address !== self.address && address.includes(':') === isV6) {
        const source = `${nodeId} ${address} ${overlayIndex} ${incarnation}`;
        this.parts.set(source, known?.get(source) ?? peerXfrm(frame, peer));
      }
    }
    const parts = [...this.parts.values()];
    const policies = [...parts.map(({ policy }) => policy), ...guardPolicies(self.address, frame.port)];
    return {
      states: new Map(parts.flatMap(({ states }) => states)),
      policies: new Map(policies.map((policy) => [policyKey(policy), policy])),
    };
  }
}

function peerXfrm(frame: Frame, peer: Node): PeerXfrm {
  const { self, keys, port } = frame;
  const states = keys.flatMap((key) => [
    associationOf(key, peer, self, port, 'in', peer),
    associationOf(key, self, peer, port, 'out', peer),
  ]);
  return {
    states: states.map((wanted) => [stateKey(wanted.state), wanted]),
    policy: peerPolicy(frame, peer),
  };
}

function associationOf(
  key: NetworkKey,
  sender: Node,
  receiver: Node,
  port: number,
  direction: KeyUse['direction'],
  peer: Node,
): DesiredAssociation {
  return {
    state: {
      src: sender.address,
      dst: receiver.address,
      spi: spiOf(key.epoch, sender, receiver),
      reqid: REQID,
      algorithm: ALGORITHM,
      key: pairKey(key, sender, receiver),
      tagBits: TAG_BITS,
      port,
      replayWindow: REPLAY_WINDOW,
    },
    use: { direction, peerId: peer.nodeId, peerIncarnation: peer.incarnation, epoch: key.epoch },
  };
}

/** Names the SPI, so that the change to the next key replaces one policy in one step. */
function peerPolicy({ self, sending, port }: Frame, peer: Node): XfrmPolicy {
  return {
    dir: 'out',
    selector: { src: hostCidr(self.address), dst: hostCidr(peer.address), port },
    priority: PEER_PRIORITY,
    template: { src: self.address, dst: peer.address, spi: spiOf(sending, self, peer), reqid: REQID },
  };
}

/** Blocks clear text on the port. Nothing leaves without a peer's policy, and nothing unencrypted is accepted. */
function guardPolicies(address: string, port: number): XfrmPolicy[] {
  const any = ANY[address.includes(':') ? 6 : 4];
  const anywhere = `${any}/0`;
  return [
    {
      dir: 'out',
      selector: { src: hostCidr(address), dst: anywhere, port },
      priority: BLOCK_PRIORITY,
    },
    {
      dir: 'in',
      selector: { src: anywhere, dst: anywhere, port },
      priority: PEER_PRIORITY,
      template: { src: any, dst: any, spi: 0, reqid: REQID },
    },
  ];
}

/** Whether these policies block clear text between this address and the port. */
export function isGuarded(policies: readonly XfrmPolicy[], address: string, port: number): boolean {
  const present = new Map(policies.filter(isOurPolicy).map((policy) => [policyKey(policy), policy]));
  return guardPolicies(address, port).every((guard) => samePolicy(present.get(policyKey(guard)), guard));
}

export function isOurState({ reqid }: XfrmState): boolean {
  return reqid === REQID;
}

function isOurPolicy({ priority }: XfrmPolicy): boolean {
  return priority === PEER_PRIORITY || priority === BLOCK_PRIORITY;
}

/** In the order in which the kernel must apply them, so that every packet finds its association. */
export interface EncryptionChanges {
  /** These occupy the address and SPI of a desired association. */
  readonly replaced: readonly XfrmState[];
  readonly addedStates: readonly DesiredAssociation[];
  readonly putPolicies: readonly XfrmPolicy[];
  readonly removedPolicies: readonly XfrmPolicy[];
  readonly removedStates: readonly XfrmState[];
}

/** @param isKept true for an association that is not desired but must stay */
export function diffEncryption(
  actual: { readonly states: readonly XfrmState[]; readonly policies: readonly XfrmPolicy[] },
  desired: DesiredXfrm,
  isKept: (state: XfrmState) => boolean,
): EncryptionChanges {
  const states = new Map(actual.states.map((state) => [stateKey(state), state]));
  const policies = new Map(actual.policies.filter(isOurPolicy).map((policy) => [policyKey(policy), policy]));
  const added = [...desired.states].filter(([key, { state }]) => {
    const present = states.get(key);
    return present === undefined || !sameState(present, state);
  });
  return {
    replaced: added.flatMap(([key]) => states.get(key) ?? []),
    addedStates: added.map(([, wanted]) => wanted),
    putPolicies: [...desired.policies].flatMap(([key, policy]) =>
      samePolicy(policies.get(key), policy) ? [] : [policy],
    ),
    removedPolicies: [...policies].flatMap(([key, policy]) =>
      desired.policies.has(key) || stillGuards(policy, desired) ? [] : [policy],
    ),
    removedStates: [...states].flatMap(([key, state]) =>
      isOurState(state) && !desired.states.has(key) && !isKept(state) ? [state] : [],
    ),
  };
}

/** The block of a former address stays, because a tunnel sends from there until its device is made anew. */
function stillGuards({ priority }: XfrmPolicy, desired: DesiredXfrm): boolean {
  return priority === BLOCK_PRIORITY && desired.policies.size > 0;
}

function sameState(actual: XfrmState, wanted: XfrmState): boolean {
  // A locked-down kernel reports zeros instead of keys.
  const isHidden = /^0+$/.test(actual.key) && actual.key.length === wanted.key.length;
  return (
    (isHidden || actual.key === wanted.key) &&
    actual.src === wanted.src &&
    actual.reqid === wanted.reqid &&
    actual.algorithm === wanted.algorithm &&
    actual.tagBits === wanted.tagBits &&
    actual.port === wanted.port &&
    actual.replayWindow === wanted.replayWindow
  );
}

function samePolicy(actual: XfrmPolicy | undefined, wanted: XfrmPolicy): boolean {
  const [one, other] = [actual?.template, wanted.template];
  return (
    actual?.priority === wanted.priority &&
    one?.src === other?.src &&
    one?.dst === other?.dst &&
    one?.spi === other?.spi &&
    one?.reqid === other?.reqid
  );
}

/** One line per change, without keys. */
export function describeChanges(changes: EncryptionChanges): string[] {
  const state = (action: string, one: XfrmState) =>
    `${action} security association ${one.src} to ${stateKey(one)}`;
  const policy = (action: string, one: XfrmPolicy) => `${action} ipsec policy ${policyKey(one)}`;
  return [
    ...changes.addedStates.map((wanted) => state('put', wanted.state)),
    ...changes.putPolicies.map((one) => policy('put', one)),
    ...changes.removedPolicies.map((one) => policy('remove', one)),
    ...changes.removedStates.map((one) => state('remove', one)),
  ];
}
