// Decides when keys for encrypted networks are made and rotated. Pure. All nodes get a key a whole period before it
// is used for sending. It is used when all have it, and then kept for a period to receive late packets.
import {
  NETWORK_KEY_BYTES,
  type NetworkKey,
  type NetworkKeyring,
} from '../../shared/model/networks/network_keys.ts';
import type { Random } from '../../shared/random.ts';

/** The same period as in Swarm. */
export const ROTATION_PERIOD_MS = 12 * 60 * 60_000;
/**
 * The others wait this long for a node that has not acknowledged the next key. Such a node is cut off, and gets the
 * present keys when it returns.
 */
export const ACKNOWLEDGE_MS = 10 * 60_000;
/** Previous, current, next. */
const MAX_KEYS = 3;

/** A node that takes part in an encrypted network. */
export interface KeyHolder {
  readonly nodeId: string;
  /** The newest key with which it can receive. */
  readonly epoch: number;
}

export type KeyDecision =
  /** Nothing to do before `dueAt` (epoch ms). Infinity: nothing to do until something changes. */
  | { readonly action: 'wait'; readonly dueAt: number }
  /** A rotation is due, but these nodes do not have the next key. Decide again when they do, or at `dueAt`. */
  | { readonly action: 'await-nodes'; readonly nodeIds: readonly string[]; readonly dueAt: number }
  | { readonly action: 'create' }
  | { readonly action: 'rotate' };

/**
 * @param needed whether the cluster has an encrypted network
 * @param holders called only when a rotation is due, because it reads all tasks of encrypted networks
 */
export function decideKeys(
  keyring: NetworkKeyring | undefined,
  needed: boolean,
  holders: () => readonly KeyHolder[],
  now: number,
): KeyDecision {
  if (!needed) {
    return { action: 'wait', dueAt: Number.POSITIVE_INFINITY };
  }
  if (keyring === undefined) {
    return { action: 'create' };
  }
  const dueAt = keyring.rotationAskedAt ?? keyring.rotatedAt + ROTATION_PERIOD_MS;
  if (now < dueAt) {
    return { action: 'wait', dueAt };
  }
  const late = holders()
    .filter(({ epoch }) => epoch <= keyring.sending)
    .map(({ nodeId }) => nodeId);
  if (late.length > 0 && now < dueAt + ACKNOWLEDGE_MS) {
    return { action: 'await-nodes', nodeIds: late, dueAt: dueAt + ACKNOWLEDGE_MS };
  }
  return { action: 'rotate' };
}

/** Makes the first keys: the current and the next one. */
export function createKeyring(now: number, random: Random): NetworkKeyring {
  return { keys: [drawKey(1, random), drawKey(2, random)], sending: 1, rotatedAt: now };
}

/** Rotates: the next key becomes the current one, the current one is kept, and the previous one is removed. */
export function rotateKeyring(keyring: NetworkKeyring, now: number, random: Random): NetworkKeyring {
  const sending = keyring.sending + 1;
  const kept = keyring.keys.filter(({ epoch }) => epoch >= keyring.sending && epoch <= sending);
  return { keys: [...kept, drawKey(sending + 1, random)].slice(-MAX_KEYS), sending, rotatedAt: now };
}

function drawKey(epoch: number, random: Random): NetworkKey {
  return { epoch, secret: random.bytes(NETWORK_KEY_BYTES) };
}
