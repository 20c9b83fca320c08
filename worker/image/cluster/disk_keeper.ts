// Removes unused images when they are old, or when the disk runs short. It keeps what services need, and by default what
// cannot come back. While the leader cannot be asked, it removes nothing.
import { isDeployedName } from '../../../shared/api/deployed_images.ts';
import { PassLoop } from '../../../shared/async/pass_loop.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Logger } from '../../../shared/log.ts';
import type { KeptImage } from '../../../shared/model/image.ts';
import type { ImageVerdict } from '../../../shared/protocol/images.ts';
import type { LocalImageStore } from '../local_store.ts';
import { isEarlierLeader, type LeaderLink } from './leader_link.ts';

const PERIOD_MS = 60_000;
/** Also on a full disk an image stays this long, because somebody pulled it to use it. */
const UNUSED_MIN_MS = 10 * 60_000;
/** For space, images go in this many steps at most. Each step writes the index and looks at the disk. */
const STEPS_MAX = 20;

export interface DiskPolicy {
  /** `replaceable`: images from registries, copies whose original is on a node that is up, and copies of what a deploy made. */
  readonly removes: 'off' | 'replaceable' | 'all';
  /** Infinite: age is no reason. */
  readonly unusedMaxMs: number;
  readonly freeMinPercent: number;
}

export interface DiskKeeperDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly store: Pick<LocalImageStore, 'inventory' | 'prune' | 'freePercent'>;
  readonly leader: Pick<LeaderLink, 'review'>;
}

export class DiskKeeper implements Startable {
  private readonly dependencies: DiskKeeperDependencies;
  private readonly policy: DiskPolicy;
  private readonly loop: PassLoop;
  private readonly stopping = new AbortController();

  constructor(dependencies: DiskKeeperDependencies, policy: DiskPolicy) {
    this.dependencies = dependencies;
    this.policy = policy;
    const gapMs = Math.min(PERIOD_MS, policy.unusedMaxMs);
    const pass = (): Promise<void> => {
      this.loop.wake();
      return this.pass().catch((error: unknown) =>
        isEarlierLeader(error) ? undefined : Promise.reject(error),
      );
    };
    this.loop = new PassLoop({ ...dependencies, pass }, { gapMs, retryMs: gapMs });
  }

  async start(): Promise<void> {
    const { clock } = this.dependencies;
    if (this.policy.removes !== 'off') {
      // The first pass waits too, because a daemon that starts has better things to do.
      clock.sleep(Math.min(PERIOD_MS, this.policy.unusedMaxMs), this.stopping.signal).then(
        () => this.loop.wake(),
        () => undefined,
      );
    }
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.loop.stop();
  }

  async pass(): Promise<void> {
    const { unusedMaxMs } = this.policy;
    await this.remove(await this.removable(unusedMaxMs), unusedMaxMs, 'unused for long');
    const images = (await this.isShort()) ? await this.removable(UNUSED_MIN_MS) : [];
    const step = Math.ceil(images.length / STEPS_MAX);
    while (images.length > 0 && !this.stopping.signal.aborted && (await this.isShort())) {
      await this.remove(images.splice(-step), UNUSED_MIN_MS, 'little free space');
    }
  }

  private async isShort(): Promise<boolean> {
    return (await this.dependencies.store.freePercent()) < this.policy.freeMinPercent;
  }

  private isUnusedFor(id: string, ms: number): boolean {
    const { clock, store } = this.dependencies;
    return clock.now() - store.inventory.usedAt(id) >= ms;
  }

  /** The one that was used last comes first. */
  private async removable(unusedMs: number): Promise<KeptImage[]> {
    const { store, leader } = this.dependencies;
    const removesAll = this.policy.removes === 'all';
    const images = store.inventory
      .unused()
      .filter(({ id, origin }) => (removesAll || origin !== 'made') && this.isUnusedFor(id, unusedMs));
    const verdicts = await leader.review(images, this.stopping.signal);
    const mayGo = (image: KeptImage, verdict: ImageVerdict | undefined): boolean =>
      !verdict?.service && (removesAll || isReplaceable(image, verdict));
    return images.filter((image) => mayGo(image, verdicts.get(image.id)));
  }

  private async remove(images: readonly KeptImage[], unusedMs: number, reason: string): Promise<void> {
    const { store, log } = this.dependencies;
    const ids = new Set(images.map(({ id }) => id));
    if (ids.size > 0) {
      // Somebody may have used or tagged one meanwhile.
      const { untagged, deleted, reclaimedBytes } = await store.prune(
        ({ id }) => ids.has(id) && this.isUnusedFor(id, unusedMs),
      );
      log.info({ reason, images: deleted.length, names: untagged, reclaimedBytes }, 'removed unused images');
    }
  }
}

/** A deploy removes the images of old releases only where it made them. So their copies have no original any more. */
function isReplaceable({ origin, names }: KeptImage, verdict: ImageVerdict | undefined): boolean {
  const isOfDeploy =
    origin === 'copied' && names.length > 0 && names.every(({ name }) => isDeployedName(name));
  return origin === 'pulled' || verdict?.isMadeElsewhere === true || isOfDeploy;
}
