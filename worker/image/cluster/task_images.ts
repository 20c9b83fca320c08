// Decides where the image of a task comes from: this node, a registry, or another node. A registry is never asked for an image
// with a pin, because it may have a stranger's image of the same name.
import { bytesText } from '../../../shared/formats/amount_text.ts';
import { SharedWork } from '../../../shared/async/shared_work.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { isImageId, parseNameIfValid, tagOf } from '../../../shared/image_reference.ts';
import type { ImagePin } from '../../../shared/model/image.ts';
import type { WantedImage } from '../../../shared/protocol/images.ts';
import type { EnsureOptions, LocalImage } from '../api.ts';
import type { LocalImageStore } from '../local_store.ts';
import { localPlatform } from '../platform.ts';
import { Fetcher, type FetcherDependencies, type FetchProgress } from './fetcher.ts';

/** Each report of progress is a write of the managers. Small images arrive before the first one. */
const FIRST_PROGRESS_MS = 300;
const PROGRESS_GAP_MS = 1_500;
/** With less free space, a node takes no image that none of its tasks needs. */
const COPY_FREE_MIN_PERCENT = 5;

export interface TaskImagesDependencies extends Omit<FetcherDependencies, 'copier'> {
  readonly store: Pick<LocalImageStore, 'find' | 'pull' | 'inventory' | 'copier' | 'freePercent'>;
}

export class TaskImages {
  private readonly dependencies: TaskImagesDependencies;
  /** Tasks that need the same image share one fetch, and all show its progress. */
  private readonly fetches = new SharedWork<LocalImage | undefined>();
  /** The key of the pull or the fetch that each task waits for. */
  private readonly waiting = new Map<EnsureOptions, string>();

  constructor(dependencies: TaskImagesDependencies) {
    this.dependencies = dependencies;
  }

  /** @throws SkeinError `image-not-found`, `image-not-copied`, `disk-full`, and those of registries */
  ensure(name: string, options: EnsureOptions): Promise<LocalImage> {
    return options.pin === undefined ? this.byName(name, options) : this.byPin(name, options.pin, options);
  }

  /** Fetches an image for the cluster. @throws SkeinError `image-not-found`, `image-not-copied`, `disk-full` */
  async keepCopy(wanted: WantedImage, signal: AbortSignal): Promise<void> {
    const { store } = this.dependencies;
    if (store.find(wanted.pinnedId) !== undefined) {
      return this.tagCopy(wanted.pinnedId, wanted.name);
    }
    if ((await store.freePercent()) < COPY_FREE_MIN_PERCENT) {
      const message = `less than ${COPY_FREE_MIN_PERCENT}% of its disk is free`;
      throw new SkeinError('exhausted', 'disk-full', message);
    }
    if ((await this.fetch(wanted, { signal })) === undefined) {
      throw new SkeinError('not-found', 'image-not-found', 'no node that is up sends the image');
    }
  }

  private async byPin(name: string, pin: ImagePin, options: EnsureOptions): Promise<LocalImage> {
    const { store, log } = this.dependencies;
    const tagged = store.inventory.tagged(name);
    const own = tagged?.origin === 'made' ? tagged.image : undefined;
    // In a cluster with several kinds of processors, people build the same name on each kind.
    const fitsBetter =
      own?.architecture === localPlatform().architecture && own.architecture !== pin.architecture;
    const isAsGood = tagged !== undefined && (tagged.image.likeness === pin.likeness || fitsBetter);
    const image =
      store.find(isAsGood ? tagged.image.id : pin.id) ??
      (await this.fetch({ name, pinnedId: pin.id }, options));
    if (image !== undefined) {
      return image;
    }
    const substitute = own && store.find(own.id);
    if (substitute === undefined) {
      const message = `No such image: ${name}: no node that is up has it. Start the node that made it, or make it again and update the service`;
      throw new SkeinError('not-found', 'image-not-found', message);
    }
    log.warn(
      { image: name, wanted: pin.id, used: substitute.id },
      "no node has the service's image: using this node's own",
    );
    return substitute;
  }

  private async byName(name: string, options: EnsureOptions): Promise<LocalImage> {
    const { store } = this.dependencies;
    // The tag of a copy was chosen for another service, perhaps on a worker's word.
    const named = store.inventory.tagged(name)?.origin === 'copied' ? undefined : store.find(name);
    const here = named ?? store.find(parseNameIfValid(name)?.digest ?? '');
    if (here !== undefined) {
      return here;
    }
    const { signal, auth } = options;
    try {
      const onProgress = () => this.tellTransfer(name);
      return await this.waitFor(name, options, () =>
        store.pull(name, { signal, onProgress, ...(auth !== undefined && { auth }) }),
      );
    } catch (error) {
      signal.throwIfAborted();
      const image = await this.fetch({ name, pinnedId: '' }, options);
      if (image === undefined) {
        throw error;
      }
      return image;
    }
  }

  private fetch(wanted: WantedImage, options: EnsureOptions): Promise<LocalImage | undefined> {
    const key = `${wanted.name} ${wanted.pinnedId}`;
    return this.waitFor(key, options, () =>
      this.fetches.run(key, (signal) => this.fetchNow(wanted, key, signal), options.signal),
    );
  }

  private async waitFor<T>(key: string, options: EnsureOptions, transfer: () => Promise<T>): Promise<T> {
    this.waiting.set(options, key);
    try {
      return await transfer();
    } finally {
      this.waiting.delete(options);
    }
  }

  private async fetchNow(
    wanted: WantedImage,
    key: string,
    signal: AbortSignal,
  ): Promise<LocalImage | undefined> {
    const { clock, log, store } = this.dependencies;
    let dueAt = clock.monotonic() + FIRST_PROGRESS_MS;
    let last: FetchProgress | undefined;
    const onProgress = (progress: FetchProgress): void => {
      last = progress;
      if (clock.monotonic() >= dueAt) {
        dueAt = clock.monotonic() + PROGRESS_GAP_MS;
        this.tell(key, progress);
        this.tellTransfer(key);
      }
    };
    const image = await new Fetcher({ ...this.dependencies, copier: store.copier }, wanted, {
      signal,
      onProgress,
    }).run();
    if (image !== undefined && last !== undefined) {
      log.info(
        { image: wanted.name, from: last.hostname, bytes: last.totalBytes },
        'copied an image from another node',
      );
    }
    if (image !== undefined) {
      await this.tagCopy(image.id, wanted.name);
    }
    return image;
  }

  private async tagCopy(id: string, name: string): Promise<void> {
    const tag = isImageId(name) ? undefined : tagOf(name);
    if (tag !== undefined) {
      await this.dependencies.store.copier.tag(id, tag);
    }
  }

  private tellTransfer(key: string): void {
    for (const [{ onTransfer }, awaited] of this.waiting) {
      if (awaited === key) {
        onTransfer?.();
      }
    }
  }

  private tell(key: string, { hostname, currentBytes, totalBytes }: FetchProgress): void {
    const percent = Math.floor((100 * currentBytes) / Math.max(1, totalBytes));
    for (const [{ onProgress }, awaited] of this.waiting) {
      if (awaited === key) {
        onProgress?.(`image from ${hostname}: ${percent}% of ${bytesText(totalBytes)}`);
      }
    }
  }
}
