// Keeps `docker rmi` and `docker image prune` from removing images that the cluster's services cannot get back.
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { KeptImage } from '../../../shared/model/image.ts';
import type { ImageVerdict, KeptImages } from '../../../shared/protocol/images.ts';
import type { LocalImage } from '../api.ts';
import { imageInUse } from '../errors.ts';
import type { LocalImageStore } from '../local_store.ts';
import type { RemovalOptions } from '../store/removal.ts';
import { isEarlierLeader, type LeaderLink } from './leader_link.ts';

/** The leader answers from memory. */
const REVIEW_LIMIT_MS = 5_000;

type Intent = Pick<KeptImages, 'isRemoving'>;
type Verdicts = ReadonlyMap<string, ImageVerdict>;

export interface RemovalGuardDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly store: Pick<LocalImageStore, 'inventory' | 'remove' | 'prune'>;
  readonly leader: Pick<LeaderLink, 'review'>;
}

export class RemovalGuard {
  private readonly dependencies: RemovalGuardDependencies;

  constructor(dependencies: RemovalGuardDependencies) {
    this.dependencies = dependencies;
  }

  /** @throws SkeinError `image-in-use` also for the last two copies that a service needs, unless it is forced */
  async remove(reference: string, options: RemovalOptions) {
    const { store } = this.dependencies;
    const lost = options.force ? undefined : store.inventory.lostBy(reference, options);
    if (lost !== undefined) {
      const verdicts = await this.reviewIfPossible([lost], { isRemoving: true });
      const verdict = verdicts?.get(lost.id);
      if (isIrreplaceable(lost, verdicts) && (verdict?.isElsewhere !== true || verdict.isScarce)) {
        const why =
          verdict === undefined
            ? 'the leader cannot be asked whether it is the last copy that a service needs'
            : `it is the ${verdict.isElsewhere ? 'last copy but one' : 'last copy'} of an image that service ${verdict.service} runs or could roll back to`;
        throw imageInUse(`unable to delete ${reference} (must be forced) - ${why}`);
      }
    }
    return store.remove(reference, options);
  }

  /** Keeps what services need and no registry has. Other copies do not count, because their nodes may be pruning too. */
  async prune(isChosen: (image: LocalImage) => boolean) {
    const unused = this.dependencies.store.inventory.unused();
    const verdicts = await this.reviewIfPossible(unused);
    return this.pruneAmong(
      unused.filter((image) => !isIrreplaceable(image, verdicts)),
      isChosen,
    );
  }

  /** Keeps everything that services need. @throws SkeinError when the leader cannot be asked */
  async pruneForCluster(isChosen: (image: LocalImage) => boolean) {
    const unused = this.dependencies.store.inventory.unused();
    const verdicts = await this.review(unused);
    return this.pruneAmong(
      unused.filter(({ id }) => !verdicts.get(id)?.service),
      isChosen,
    );
  }

  private pruneAmong(images: readonly KeptImage[], isChosen: (image: LocalImage) => boolean) {
    const ids = new Set(images.map(({ id }) => id));
    return this.dependencies.store.prune((image) => ids.has(image.id) && isChosen(image));
  }

  private review(images: readonly KeptImage[], intent?: Intent): Promise<Verdicts> {
    const { clock, leader } = this.dependencies;
    return withTimeLimit({ clock, limitMs: REVIEW_LIMIT_MS }, (signal) =>
      leader.review(images, signal, intent),
    );
  }

  /** Under a leader of a release before 1.0.0 no image travels, so none is kept for other nodes. */
  private async reviewIfPossible(
    images: readonly KeptImage[],
    intent?: Intent,
  ): Promise<Verdicts | undefined> {
    try {
      return await this.review(images, intent);
    } catch (error) {
      this.dependencies.log.warn(
        { error: errorMessage(error) },
        'cannot ask the leader which images services need',
      );
      return isEarlierLeader(error) ? new Map() : undefined;
    }
  }
}

/** Whether a service may need the image, and would not get it from a registry. @param verdicts undefined without a leader */
function isIrreplaceable({ id, origin }: KeptImage, verdicts: Verdicts | undefined): boolean {
  const { service = '', isPinned = false } = verdicts?.get(id) ?? {};
  return isPinned || (origin !== 'pulled' && (verdicts === undefined || service !== ''));
}
