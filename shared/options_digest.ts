// Lets a node and the leader compare the options of a plugin's volume. Options may be secrets, so a node sends only this.
import { createHash } from 'node:crypto';
import type { VolumeOptions } from './model/volumes/volume_options.ts';

/** Hexadecimal digits. */
const DIGEST_LENGTH = 16;

/** Undefined for no options. */
export function optionsDigest(options: VolumeOptions): string | undefined {
  const entries = Object.entries(options).sort(([a], [b]) => (a < b ? -1 : 1));
  return entries.length === 0
    ? undefined
    : createHash('sha256').update(JSON.stringify(entries)).digest('hex').slice(0, DIGEST_LENGTH);
}
