// Keeps `docker rmi` and `docker image prune` from removing images that the cluster's services cannot get back.
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { KeptImage } from '../../../shared/model/image.ts';
import type { ImageVerdict } from '../../../shared/protocol/images.ts';
import type { LocalImage } from '../api.ts';
import { imageInUse } from '../errors.ts';
import type { LocalImageStore } from '../local_store.ts';
import type { RemovalOptions } from '../removal.ts';
import { isEarlierLeader, type LeaderLink } from './leader_link.ts';

/** The leader answers from memory. */
const REVIEW_LIMIT_MS = 5_000;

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

  /** @throws SkeinError `image-in-use` also for the last copy that a service needs, unless it is forced */
  async remove(reference: string, options: RemovalOptions) {
    const { store } = this.dependencies;
    const lost = options.force ? undefined : store.inventory.lostBy(reference, options);
    if (lost !== undefined && lost.origin !== 'pulled') {
      const refusal = (why: string) => imageInUse(`unable to delete ${reference} (must be forced) - ${why}`);
      const verdicts = await this.review([lost]).catch((error: unknown) => {
        throw refusal(`it may be the last copy that a service needs: ${errorMessage(error)}`);
      });
      const { service = '', isElsewhere = false } = verdicts.get(lost.id) ?? {};
      if (service !== '' && !isElsewhere) {
        throw refusal(`it is the last copy of an image that service ${service} runs or could roll back to`);
      }
    }
    return store.remove(reference, options);
  }

  /** Keeps what services need and no registry has. Other copies do not count, because their nodes may be pruning too. */
  async prune(isChosen: (image: LocalImage) => boolean) {
    const { store, log } = this.dependencies;
    const unused = store.inventory.unused();
    const unique = unused.filter(({ origin }) => origin !== 'pulled');
    const spare = await this.unneeded(unique).catch((error: unknown) => {
      log.warn(
        { error: errorMessage(error) },
        'cannot ask what services need: pruning only images from registries',
      );
      return [];
    });
    return this.pruneAmong([...spare, ...unused.filter(({ origin }) => origin === 'pulled')], isChosen);
  }

  /** Keeps everything that services need. @throws SkeinError when the leader cannot be asked */
  async pruneForCluster(isChosen: (image: LocalImage) => boolean) {
    const { store, leader, clock } = this.dependencies;
    const unused = store.inventory.unused();
    const verdicts = await withTimeLimit({ clock, limitMs: REVIEW_LIMIT_MS }, (signal) =>
      leader.review(unused, signal),
    );
    return this.pruneAmong(
      unused.filter(({ id }) => !verdicts.get(id)?.service),
      isChosen,
    );
  }

  private pruneAmong(images: readonly KeptImage[], isChosen: (image: LocalImage) => boolean) {
    const ids = new Set(images.map(({ id }) => id));
    return this.dependencies.store.prune((image) => ids.has(image.id) && isChosen(image));
  }

  private async unneeded(images: readonly KeptImage[]): Promise<readonly KeptImage[]> {
    const verdicts = await this.review(images);
    return images.filter(({ id }) => !verdicts.get(id)?.service);
  }

  /** Under a leader of an earlier release no image travels, so none is kept for other nodes. */
  private async review(images: readonly KeptImage[]): Promise<ReadonlyMap<string, ImageVerdict>> {
    const { clock, leader } = this.dependencies;
    try {
      return await withTimeLimit({ clock, limitMs: REVIEW_LIMIT_MS }, (signal) =>
        leader.review(images, signal),
      );
    } catch (error) {
      if (isEarlierLeader(error)) {
        return new Map();
      }
      throw error;
    }
  }
}
