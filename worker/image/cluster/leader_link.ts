// What this node and the leader tell each other of images. Reports the node's images when a session begins and when they
// change, and asks which of them the cluster needs. It outlives the agents, which come and go with the clusters.
import { PassLoop } from '../../../shared/async/pass_loop.ts';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { KeptImage } from '../../../shared/model/image.ts';
import {
  type ImageCatalogService,
  type ImageRelayService,
  type ImageVerdict,
  type KeptImages,
  MAX_KEPT_ENTRIES,
} from '../../../shared/protocol/images.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { Inventory } from './inventory.ts';

/** The steps of a build share reports. The gap is shorter than the start of the command that uses the image. */
const REPORTS = { gapMs: 50, retryMs: 2_000 };

export interface Managers {
  /** Undefined while the agent looks for the leader. */
  readonly session: () => { readonly managerAddress: string; readonly sessionId: string } | undefined;
  readonly onSession: (listener: () => void) => () => void;
  readonly catalog: (address: string) => ImageCatalogService;
  readonly relay: (address: string) => ImageRelayService;
}

export interface LeaderLinkDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly inventory: Inventory;
  /** Also true for a member that is locked or has no leader. */
  readonly isInCluster: () => boolean;
}

export class LeaderLink {
  private readonly dependencies: LeaderLinkDependencies;
  private managers: Managers | undefined;

  constructor(dependencies: LeaderLinkDependencies) {
    this.dependencies = dependencies;
  }

  /** Reports to these managers from now on. @returns a function that ends this */
  connect(managers: Managers): () => Promise<void> {
    const { clock, log, inventory } = this.dependencies;
    const over = new AbortController();
    const loop = new PassLoop({ clock, log, pass: () => this.report(over.signal) }, REPORTS);
    let sessionId: string | undefined;
    const subscriptions = [
      inventory.onChange(() => loop.wake()),
      managers.onSession(() => {
        if (sessionId !== managers.session()?.sessionId) {
          sessionId = managers.session()?.sessionId;
          loop.wake();
        }
      }),
    ];
    this.managers = managers;
    return async () => {
      this.managers = this.managers === managers ? undefined : this.managers;
      for (const unsubscribe of subscriptions) {
        unsubscribe();
      }
      over.abort(noLeader());
      await loop.stop();
    };
  }

  /** @throws SkeinError `no-session` */
  catalog(): ImageCatalogService {
    const { managers, leader } = this.connected();
    return managers.catalog(leader);
  }

  /** @param address empty for the leader. @throws SkeinError `no-session` */
  relay(address: string): ImageRelayService {
    const { managers, leader } = this.connected();
    return managers.relay(address || leader);
  }

  /** By image id. Empty outside a cluster. @throws SkeinError when the leader cannot be asked */
  async review(
    images: readonly KeptImage[],
    signal: AbortSignal,
    intent: Pick<KeptImages, 'isRemoving'> = {},
  ): Promise<ReadonlyMap<string, ImageVerdict>> {
    const verdicts: ImageVerdict[] = [];
    for (const batch of this.dependencies.isInCluster() ? batches(images) : []) {
      verdicts.push(...(await this.catalog().review({ ...intent, images: batch }, ownCall(signal))));
    }
    return new Map(verdicts.map((verdict) => [verdict.id, verdict]));
  }

  private connected(): { readonly managers: Managers; readonly leader: string } {
    const { managers } = this;
    const leader = managers?.session()?.managerAddress;
    if (managers === undefined || leader === undefined) {
      throw noLeader();
    }
    return { managers, leader };
  }

  private async report(signal: AbortSignal): Promise<void> {
    if (this.managers?.session() === undefined) {
      return;
    }
    // If not all fit, those without a name are left out first. Most are steps of builds.
    const [images = []] = batches(
      [...this.dependencies.inventory.list()].sort(
        (one, other) => Math.sign(other.names.length) - Math.sign(one.names.length),
      ),
    );
    try {
      await this.catalog().report({ images }, ownCall(signal));
    } catch (error) {
      if (!isEarlierLeader(error)) {
        throw error;
      }
    }
  }
}

/** The leader's release has no catalog of images. */
export function isEarlierLeader(error: unknown): boolean {
  return error instanceof SkeinError && error.code === 'method-not-served';
}

export function ownCall(signal: AbortSignal): CallContext {
  return { peer: { kind: 'local' }, signal };
}

function noLeader(): SkeinError {
  return new SkeinError('unavailable', 'no-session', 'this node has no connection to the leader');
}

function* batches(images: readonly KeptImage[]): Generator<readonly KeptImage[]> {
  let batch: KeptImage[] = [];
  let entries = 0;
  for (const image of images) {
    if (entries + 1 + image.names.length > MAX_KEPT_ENTRIES) {
      yield batch;
      [batch, entries] = [[], 0];
    }
    batch.push(image);
    entries += 1 + image.names.length;
  }
  if (batch.length > 0) {
    yield batch;
  }
}
