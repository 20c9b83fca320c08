// An address claim: what a node asks of the leader for a plain container on an overlay network, and why the leader
// may refuse. The managers store a claim as an AddressClaimTask.
import type { ErrorKind } from '../../errors.ts';
import type { Id } from '../meta.ts';

/** One container on one network. `claimProblem` checks the limits. */
export interface AddressClaim {
  /** Made by the node, and unique there. Addresses belong to the claim, not to the container. */
  readonly id: Id;
  readonly containerId: string;
  readonly containerName: string;
  /** Id or name of the network, as the user gave it. */
  readonly target: string;
  /** Names besides the container's own and the first characters of its id. */
  readonly aliases: readonly string[];
  /**
   * The addresses that the user asks for, without prefix length, at most one of each family. The other family gets
   * any free one.
   */
  readonly addresses: readonly string[];
}

/** Why a claim is refused, and which kind of error that is. */
export const CLAIM_REFUSALS = {
  'network-not-found': 'not-found',
  'not-attachable': 'denied',
  'already-attached': 'conflict',
  'address-taken': 'conflict',
  'address-outside': 'invalid',
  'no-free-address': 'exhausted',
  'too-many-attachments': 'exhausted',
  'bad-attachment': 'invalid',
} as const satisfies Readonly<Record<string, ErrorKind>>;

export type ClaimRefusalCode = keyof typeof CLAIM_REFUSALS;

export function isRefusalCode(text: string): text is ClaimRefusalCode {
  return Object.hasOwn(CLAIM_REFUSALS, text);
}

export interface ClaimRefusal {
  readonly claimId: Id;
  readonly code: ClaimRefusalCode;
  readonly message: string;
}

/** Claims of all containers of one node. This limits what a worker can cost the managers. */
export const MAX_CLAIMS_PER_NODE = 1_000;
/** Docker has no limit. With this one, all claims of a node fit into one message. */
export const MAX_CLAIM_ALIASES = 16;
/**
 * Characters in the names of all containers of a node. Every node of a network gets them in one message of 4 MiB. A
 * thousand containers with two aliases of sixty characters fit.
 */
export const MAX_CLAIM_NAMES_PER_NODE = 128 * 1024;
/** Twice a label of DNS. Docker has no limit for container names, but real ones are much shorter. */
const MAX_NAME_LENGTH = 128;
/** How much of its id a container answers to, as Docker's. */
const SHORT_ID_LENGTH = 12;

/** Docker's rule for the names of containers. */
const NAME = /^[a-zA-Z0-9][a-zA-Z0-9_.-]*$/;
const CLAIM_ID = /^[0-9a-z]{25}$/;
const CONTAINER_ID = /^[0-9a-f]{64}$/;

/** What is wrong with a claim; undefined when nothing is. The managers check the addresses. */
export function claimProblem(claim: AddressClaim): string | undefined {
  if (!CLAIM_ID.test(claim.id)) {
    return 'the id of an attachment is 25 characters of base36';
  }
  if (!CONTAINER_ID.test(claim.containerId)) {
    return 'the id of a container is 64 hexadecimal digits';
  }
  if (!isContainerName(claim.containerName)) {
    return `${quoted(claim.containerName)} is no name of a container`;
  }
  if (claim.target === '' || claim.target.length > MAX_NAME_LENGTH) {
    return 'a network is named by its id or name';
  }
  if (claim.aliases.length > MAX_CLAIM_ALIASES) {
    return `a container may have ${MAX_CLAIM_ALIASES} aliases on a network`;
  }
  const alias = claim.aliases.find((one) => !isContainerName(one));
  if (alias !== undefined) {
    return `${quoted(alias)} is no alias: letters, digits, '_', '.' and '-', up to ${MAX_NAME_LENGTH}`;
  }
  return claim.addresses.length > 2 ? 'at most one address of each family can be asked for' : undefined;
}

/** Adds the hostname to the aliases, if it is a valid name and there is room for one more. */
export function withHostname(aliases: readonly string[], hostname: string): readonly string[] {
  const canBeAdded = isContainerName(hostname) && aliases.length < MAX_CLAIM_ALIASES;
  return canBeAdded && !aliases.includes(hostname) ? [...aliases, hostname] : aliases;
}

function isContainerName(name: string): boolean {
  return name.length <= MAX_NAME_LENGTH && NAME.test(name);
}

/**
 * A text as refusals quote it. A long one is only described, because even a part of it would keep the whole text in
 * memory.
 */
export function quoted(text: string): string {
  return text.length <= MAX_NAME_LENGTH ? `'${text}'` : `a text of ${text.length} characters`;
}

/** What the claim takes of MAX_CLAIM_NAMES_PER_NODE. */
export function namesLength(claim: AddressClaim): number {
  return [claim.containerName, ...claim.aliases].reduce((sum, name) => sum + name.length, 0);
}

/** What DNS answers for the container on the network besides its name. */
export function aliasesOf(claim: AddressClaim): readonly string[] {
  return [...new Set([...claim.aliases, claim.containerId.slice(0, SHORT_ID_LENGTH)])];
}
