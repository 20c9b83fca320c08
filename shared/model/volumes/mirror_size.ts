// Reads the size of a mirror, as a label or a flag gives it.
import { MIB, MIRROR_SIZE } from './mirror.ts';
import { parseSize } from './volume_options.ts';

export const MIRROR_SIZE_RULE = 'use a size between 128m and 1024g, such as 20g';

/** Bytes, rounded up to whole MiB. Undefined if it is no size that a mirror can have. */
export function parseMirrorSize(text: string): number | undefined {
  const bytes = Math.ceil((parseSize(text) ?? 0) / MIB) * MIB;
  return bytes >= MIRROR_SIZE.leastBytes && bytes <= MIRROR_SIZE.mostBytes ? bytes : undefined;
}
