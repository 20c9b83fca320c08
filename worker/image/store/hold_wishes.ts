// The holds and releases of images that wait for their turn. One write of the index serves all of them, because a hundred
// containers that start together would otherwise write it a hundred times.
import { isContainerId } from '../../../shared/ids.ts';
import type { ImageIndex } from './index_file.ts';
import { BUILDING } from './removal.ts';

export interface HoldWish {
  readonly holder: string;
  /** Undefined: a release. */
  readonly imageId: string | undefined;
}

/** The disk policy counts in hours, so the time of an image's last use may be this old. */
const LAST_USE_SLACK_MS = 60_000;

/**
 * Whether the index must be written now. Plain containers can wait for its next write, because each start of the daemon
 * takes their holds again from their records. So can builds, which end with the daemon.
 * @param released the images that lose a hold
 */
export function needsWrite(
  { imageNotes }: Pick<ImageIndex, 'imageNotes'>,
  { wishes, released }: { readonly wishes: readonly HoldWish[]; readonly released: readonly string[] },
  now: number,
): boolean {
  return (
    wishes.some(({ holder }) => !isContainerId(holder) && !holder.startsWith(BUILDING)) ||
    released.some((id) => now - (imageNotes[id]?.at ?? 0) > LAST_USE_SLACK_MS)
  );
}

/**
 * Of several wishes of one holder only the first counts, because its caller must see it come true.
 * @returns the new holds, and the images that lost one
 */
export function grantHolds(
  index: Pick<ImageIndex, 'holds'> & { readonly images: object },
  wishes: Iterable<HoldWish>,
): { readonly holds: ImageIndex['holds']; readonly released: readonly string[] } {
  const holds = { ...index.holds };
  const seen = new Set<string>();
  const released: string[] = [];
  for (const { holder, imageId } of wishes) {
    const held = Object.hasOwn(holds, holder) ? holds[holder] : undefined;
    if (seen.has(holder)) {
      continue;
    }
    seen.add(holder);
    if (imageId === undefined && held !== undefined) {
      delete holds[holder];
      released.push(held);
    } else if (imageId !== undefined && imageId in index.images) {
      holds[holder] = imageId;
    }
  }
  return { holds, released };
}
