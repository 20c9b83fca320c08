// The cache of steps as one build sees it. The image store holds the image of each step by a digest of all that decides it.
import { createHash } from 'node:crypto';
import type { ImageStore, LocalImage } from '../image/api.ts';
import { CACHED_STEP } from '../image/store/removal.ts';
import { Locks } from './locks.ts';

/** Rises when instructions change their meaning, so that no build finds the steps of an earlier release. */
const MEANING = 2;

export function stepKey(parts: readonly unknown[]): string {
  return (
    CACHED_STEP +
    createHash('sha256')
      .update(JSON.stringify([MEANING, parts]))
      .digest('hex')
  );
}

export class StepCache {
  private readonly images: ImageStore;
  private readonly locks: Locks;
  private readonly isCached: boolean;
  private readonly made = new Set<string>();
  private readonly mounted = new Set<string>();

  /** @param options.isCached false: only the steps of this build count */
  constructor(
    { images, stepLocks }: { readonly images: ImageStore; readonly stepLocks: Locks },
    { isCached }: { readonly isCached: boolean },
  ) {
    this.images = images;
    this.locks = isCached ? stepLocks : new Locks();
    this.isCached = isCached;
  }

  /** Whether a cache mount must begin empty: at its first use in a build without a cache. */
  beginsFresh(mount: string): boolean {
    const isFirst = !this.mounted.has(mount);
    this.mounted.add(mount);
    return isFirst && !this.isCached;
  }

  private find(key: string): LocalImage | undefined {
    return this.isCached || this.made.has(key) ? this.images.heldBy(key) : undefined;
  }

  /** Stages and builds that have the same step make it once. */
  async once(key: string, make: () => Promise<LocalImage>, signal: AbortSignal): Promise<LocalImage> {
    const unlock = await this.locks.lock(key, signal);
    try {
      return this.find(key) ?? (await this.keep(key, await make()));
    } finally {
      unlock();
    }
  }

  private async keep(key: string, image: LocalImage): Promise<LocalImage> {
    const before = this.images.heldBy(key);
    await Promise.all([
      // It remains a step that `builder prune` removes. Without a holder `docker images` would show it.
      before && this.images.hold(before.id, stepKey([before.id])),
      this.images.hold(image.id, key),
    ]);
    this.made.add(key);
    return image;
  }
}
