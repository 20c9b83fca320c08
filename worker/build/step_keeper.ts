// Decides how long the images of steps stay: until `builder prune`, or until the cache is too large. The steps of running builds
// always stay.
import { statfs } from 'node:fs/promises';
import type { Clock } from '../../shared/clock.ts';
import type { ImageStore, LocalImage } from '../image/api.ts';
import { BUILD_RESULT, isCachedStep } from '../image/store/removal.ts';

export interface StepLimits {
  /** Any path on the disk of the images. */
  readonly root: string;
  readonly stepsMax: number;
  readonly freeMinBytes: number;
}

export class StepKeeper {
  private readonly clock: Clock;
  private readonly images: ImageStore;
  private readonly limits: StepLimits;
  /** By image id. After a restart the time of making counts. */
  private readonly uses = new Map<string, number>();
  private readonly builds = new Set<{ readonly startedAt: number }>();

  constructor({ clock, images }: { readonly clock: Clock; readonly images: ImageStore }, limits: StepLimits) {
    this.clock = clock;
    this.images = images;
    this.limits = limits;
  }

  async during<T>(work: () => Promise<T>): Promise<T> {
    const build = { startedAt: this.clock.now() };
    this.builds.add(build);
    try {
      return await work();
    } finally {
      this.builds.delete(build);
    }
  }

  noteUse({ id }: LocalImage): void {
    this.uses.set(id, this.clock.now());
  }

  usedAt({ id, createdAt }: LocalImage): number {
    return this.uses.get(id) ?? createdAt;
  }

  isInUse(step: LocalImage): boolean {
    return [...this.builds].some(({ startedAt }) => startedAt <= this.usedAt(step));
  }

  /** @param isChosen absent: all steps, also those that an image with a name ends with */
  async prune(isChosen?: (step: LocalImage) => boolean) {
    const cached = this.images.cachedSteps();
    const going = new Set(
      this.steps()
        .filter((step) => !this.isInUse(step) && (isChosen?.(step) ?? true))
        .map(({ id }) => id),
    );
    const chosen = (id: string): boolean =>
      cached.has(id) ? going.has(id) : isChosen === undefined && this.builds.size === 0;
    await this.images.retainHolders(
      new Set(),
      (holder) =>
        isCachedStep(holder) &&
        !holder.startsWith(BUILD_RESULT) &&
        chosen(this.images.heldBy(holder)?.id ?? ''),
    );
    const pruned = await this.images.prune(({ id }) => going.has(id));
    for (const id of [...this.uses.keys()].filter((one) => this.images.find(one) === undefined)) {
      this.uses.delete(id);
    }
    return pruned;
  }

  async isDiskShort(): Promise<boolean> {
    const { bavail, bsize } = await statfs(this.limits.root);
    return bavail * bsize < this.limits.freeMinBytes;
  }

  /** Removes the half that was not used for longest, if there are too many steps or the disk runs short. */
  async trim(): Promise<void> {
    if (this.images.cachedSteps().size <= this.limits.stepsMax && !(await this.isDiskShort())) {
      return;
    }
    const steps = this.steps()
      .filter((step) => !this.isInUse(step))
      .sort((a, b) => this.usedAt(a) - this.usedAt(b));
    const old = new Set(steps.slice(0, Math.ceil(steps.length / 2)).map(({ id }) => id));
    if (old.size > 0) {
      await this.prune(({ id }) => old.has(id));
    }
  }

  private steps(): readonly LocalImage[] {
    const cached = this.images.cachedSteps();
    return this.images.list().filter(({ id }) => cached.has(id));
  }
}
