// Checks who may open a session, and what agents send about their node. All of it is untrusted network input.
import { isIP } from 'node:net';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { untilAborted } from '../../../shared/async/until_aborted.ts';
import type { Clock } from '../../../shared/clock.ts';
import { parseCidr } from '../../../shared/model/networks/cidr.ts';
import { isRevoked } from '../../../shared/model/cluster.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { isIncarnation, type NodeEncryption } from '../../../shared/model/networks/network_keys.ts';
import { MAX_DESCRIPTION_BYTES, type NodeDescription } from '../../../shared/model/node.ts';
import { MAX_TOLD_MARKS, type NodeMark } from '../../../shared/model/volumes/mark.ts';
import {
  MAX_TOLD_VOLUMES,
  MAX_VOLUME_NAME,
  type NodeVolume,
} from '../../../shared/model/volumes/node_volumes.ts';
import { type AgentMessage, type HeldView, MAX_HELD_VIEWS } from '../../../shared/protocol/dispatcher.ts';
import type { CallContext, Peer } from '../../../shared/protocol/peer.ts';
import type { ReadView } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { badMessage, nodeRemoved, notANode, registerRate, registerTimeout } from '../errors.ts';
import type { ReadyNode } from '../node_writer.ts';
import type { AgentAbilities } from './session.ts';

/** Registrations of one node within the window, as in Swarm. More come only from a loop of failing sessions. */
const MAX_REGISTRATIONS = 3;
const WINDOW_MS = 8_000;
const MAX_HOSTNAME_LENGTH = 255;
/** A task's id and the longest path as JSON, even if each character needs an escape. */
const MAX_UNLISTED_LENGTH = 32 * 1024;
const MAX_ADDRESS_LENGTH = 255;
/** Letters of a held view's id and digest together. Today they have 89. */
const MAX_HELD_VIEW_LENGTH = 255;
/** Letters of a mark's id and origin together. Today they have 48. */
const MAX_MARK_LENGTH = 128;
/** The leader must be able to count on from a reported generation or counter. */
const MAX_GENERATION = 2 ** 48;

/** An agent must register within this time after it opened the stream, ms. */
const REGISTER_TIMEOUT_MS = 5_000;

export type NodePeer = Peer & { readonly kind: 'node' };
export type Register = AgentMessage & { readonly kind: 'register' };

/** Returns the calling node. @throws SkeinError `not-a-node` or `node-removed` when it is not a member */
export function requireMember(context: CallContext, view: ReadView): NodePeer {
  const { peer } = context;
  const cluster = clusterOf(view);
  if (peer.kind !== 'node' || cluster === undefined || peer.clusterId !== cluster.id) {
    throw notANode();
  }
  if (isRevoked(cluster, peer.nodeId) || view.get('node', peer.nodeId) === undefined) {
    throw nodeRemoved(peer.nodeId);
  }
  return peer;
}

/** Throws `register-timeout`. */
export async function firstOf(
  messages: AsyncIterator<AgentMessage>,
  clock: Clock,
): Promise<AgentMessage | undefined> {
  const limit = { clock, limitMs: REGISTER_TIMEOUT_MS, late: registerTimeout };
  const first = await withTimeLimit(limit, (signal) => untilAborted(messages.next(), signal));
  return first.done === true ? undefined : first.value;
}

/** Returns the node's facts and what its agent supports. @throws SkeinError `bad-message` */
export function checkRegister(
  message: AgentMessage | undefined,
  peer: NodePeer,
): {
  readonly ready: ReadyNode;
  readonly abilities: AgentAbilities;
  readonly volumes: readonly NodeVolume[] | undefined;
  readonly marks: readonly NodeMark[] | undefined;
} {
  if (message?.kind !== 'register') {
    throw badMessage('the first message must be `register`');
  }
  checkDescription(message.description);
  if (isIP(message.vtepAddress) === 0) {
    throw badMessage('the VTEP address is no IP address: check --data-path-addr and --advertise-addr');
  }
  if (message.address.length > MAX_ADDRESS_LENGTH) {
    throw badMessage('the address is too long');
  }
  checkVolumes({ volumes: message.volumes ?? [], removed: [] }, 0);
  checkMarks(message.marks);
  const {
    description,
    vtepAddress,
    takesRevisions,
    takesChannels = false,
    takesRareAnswers = false,
    heldViews = [],
  } = message;
  checkHeldViews(heldViews);
  const address = message.address === '' ? peer.address : message.address;
  const abilities = { takesRevisions, takesChannels, takesRareAnswers, heldViews };
  return {
    ready: { description, vtepAddress, address },
    abilities,
    volumes: message.volumes,
    marks: message.marks,
  };
}

function checkHeldViews(views: readonly HeldView[]): void {
  const isLong = ({ networkId, digest }: HeldView) => networkId.length + digest.length > MAX_HELD_VIEW_LENGTH;
  if (views.length > MAX_HELD_VIEWS || views.some(isLong)) {
    throw badMessage(`a node names ${MAX_HELD_VIEWS} views at most, each by an id and a digest`);
  }
}

/** @param known number of volumes that the node reported before @throws SkeinError `bad-message` */
export function checkVolumes(
  { volumes, removed }: { readonly volumes: readonly NodeVolume[]; readonly removed: readonly string[] },
  known: number,
): void {
  if (known + volumes.length > 2 * MAX_TOLD_VOLUMES || removed.length > 2 * MAX_TOLD_VOLUMES) {
    throw badMessage(`a node tells of ${MAX_TOLD_VOLUMES} volumes at most`);
  }
  if (volumes.some(({ unlisted }) => JSON.stringify(unlisted ?? {}).length > MAX_UNLISTED_LENGTH)) {
    throw badMessage('the path of a volume in its container is too long');
  }
  if (volumes.some(({ name }) => name.length > MAX_VOLUME_NAME)) {
    throw badMessage(`the name of a volume has more than ${MAX_VOLUME_NAME} characters`);
  }
}

/** @throws SkeinError `bad-message` */
export function checkMarks(marks: readonly NodeMark[] = []): void {
  const isLong = ({ name, mark }: NodeMark) =>
    name.length > MAX_VOLUME_NAME || mark.id.length + mark.origin.length > MAX_MARK_LENGTH;
  if (
    marks.length > MAX_TOLD_MARKS ||
    marks.some((one) => isLong(one) || Math.max(one.mark.generation, one.count ?? 0) > MAX_GENERATION)
  ) {
    throw badMessage(`a node tells of ${MAX_TOLD_MARKS} marks at most, each with a name and an id`);
  }
}

export function checkDescription(description: NodeDescription): void {
  if (description.hostname.length > MAX_HOSTNAME_LENGTH) {
    throw badMessage(`the host name has more than ${MAX_HOSTNAME_LENGTH} characters`);
  }
  if (description.networks.some((cidr) => parseCidr(cidr) === undefined)) {
    throw badMessage('the networks around the node are CIDRs');
  }
  if (JSON.stringify(description).length > MAX_DESCRIPTION_BYTES) {
    throw badMessage(`the node's description has more than ${MAX_DESCRIPTION_BYTES} bytes: use fewer labels`);
  }
}

/** Throws `bad-message`. */
export function checkEncryption({ incarnation, epoch }: NodeEncryption): void {
  if (!isIncarnation(incarnation) || !Number.isSafeInteger(epoch) || epoch < 0) {
    throw badMessage('an incarnation is 16 hexadecimal digits, an epoch a whole number');
  }
}

/** Counts the registrations of each node within the window. */
export class RegistrationRate {
  private readonly clock: Clock;
  private readonly times = new Map<Id, readonly number[]>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Throws `register-rate` when the node registered too often. */
  admit(nodeId: Id): void {
    const now = this.clock.monotonic();
    const recent = (this.times.get(nodeId) ?? []).filter((time) => now - time < WINDOW_MS);
    const [oldest] = recent;
    if (oldest !== undefined && recent.length >= MAX_REGISTRATIONS) {
      throw registerRate(Math.ceil(oldest + WINDOW_MS - now));
    }
    this.times.set(nodeId, [...recent, now]);
  }

  forget(nodeId: Id): void {
    this.times.delete(nodeId);
  }

  clear(): void {
    this.times.clear();
  }
}
