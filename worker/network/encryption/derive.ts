// Derives the key of one direction between two nodes from the cluster's key (HKDF, RFC 5869), and its SPI. Pure. Both
// nodes derive the same key without exchanging a message.
import { createHash, hkdfSync } from 'node:crypto';
import type { NetworkKey } from '../../../shared/model/networks/network_keys.ts';

/** AES-GCM of RFC 4106: a key of 128 bits, 32 bits of salt. */
export const ALGORITHM = 'rfc4106(gcm(aes))';
const KEY_BYTES = 20;
/** Separates these keys from others that may be derived from the same secret. */
const PURPOSE = 'skein esp 1';
/** SPIs up to 255 are reserved (RFC 4303): ours have the highest bit set. */
const SPI_BASE = 0x8000_0000;
const EPOCH_BITS = 2;
const MARK_BITS = 13;

/** One of the two nodes of a direction. */
export interface End {
  readonly nodeId: string;
  readonly incarnation: string;
  readonly overlayIndex: number;
}

/** Hexadecimal, key and salt. It differs for every pair, direction, epoch and incarnation. */
export function pairKey({ secret, epoch }: NetworkKey, sender: End, receiver: End): string {
  const info = [epoch, sender.nodeId, sender.incarnation, receiver.nodeId, receiver.incarnation].join('\0');
  return Buffer.from(hkdfSync('sha256', secret, PURPOSE, info, KEY_BYTES)).toString('hex');
}

/**
 * The receiver finds the key of a direction by its SPI. It holds the sender's overlay index (unique in the cluster),
 * two bits of the epoch (no more than three live at a time) and a hash of the incarnations. So no two SPIs in use are
 * equal. The hash makes it unlikely that a new association gets the number of its predecessor.
 */
export function spiOf(epoch: number, sender: End, receiver: End): number {
  const incarnations = `${sender.incarnation}\0${receiver.incarnation}`;
  const mark = createHash('sha256').update(incarnations).digest().readUInt16BE() % 2 ** MARK_BITS;
  const place = sender.overlayIndex * 2 ** EPOCH_BITS + (epoch % 2 ** EPOCH_BITS);
  return SPI_BASE + place * 2 ** MARK_BITS + mark;
}
