// Reads the size of a mirror, as a label or a flag gives it, and says how much of it is copied.
import { MIB, MIRROR_LABEL, MIRROR_SIZE } from '../model/volumes/mirror.ts';
import { parseSize } from '../model/volumes/volume_options.ts';

export const MIRROR_SIZE_RULE = 'use a size between 128m and 1024g, such as 20g';

/** Bytes, rounded up to whole MiB. Undefined if it is no size that a mirror can have. */
export function parseMirrorSize(text: string): number | undefined {
  const bytes = Math.ceil((parseSize(text) ?? 0) / MIB) * MIB;
  return bytes >= MIRROR_SIZE.leastBytes && bytes <= MIRROR_SIZE.mostBytes ? bytes : undefined;
}

/** The size that these labels of a volume ask for. 0 if they ask for none. */
export function sizeByLabel(labels: Readonly<Record<string, string>>): number {
  return parseMirrorSize(labels[MIRROR_LABEL] ?? '') ?? 0;
}

/** How far a copy has come, in whole percent. */
export function copyShare(sizeBytes: number, leftBytes: number): number {
  return Math.max(0, Math.floor(100 * (1 - leftBytes / sizeBytes)));
}
