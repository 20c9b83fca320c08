// The images that one build names in FROM and `--from`. Each is looked up once, so all stages get the same one.
import { SkeinError } from '../../shared/errors.ts';
import { isImageId } from '../../shared/image_reference.ts';
import type { ImageStore, LocalImage, PullProgress } from '../image/api.ts';
import { isLocal, parsePlatform, platformName } from '../image/platform.ts';
import { CACHED_STEP } from '../image/store/removal.ts';
import type { BuildRequest } from './api.ts';
import type { BuildSources } from './build_sources.ts';

/** The empty image counts as a step, so `docker images` hides it. */
const SCRATCH = `${CACHED_STEP}scratch`;

export class BaseImages {
  private readonly images: ImageStore;
  private readonly options: {
    readonly request: BuildRequest;
    readonly sources: BuildSources;
    readonly signal: AbortSignal;
  };
  private readonly known = new Map<string, Promise<LocalImage>>();

  constructor({ images }: { readonly images: ImageStore }, options: BaseImages['options']) {
    this.images = images;
    this.options = options;
  }

  /** @param platform empty: this node's */
  async get(
    name: string,
    platform: string,
    onProgress: (progress: PullProgress) => void,
  ): Promise<LocalImage> {
    const key = `${name} ${platform}`;
    const found = this.known.get(key) ?? this.find(name, platform, onProgress);
    this.known.set(key, found);
    const image = await found;
    if (name !== 'scratch') {
      this.options.sources.noteImage(key, image);
    }
    return image;
  }

  private async find(
    name: string,
    platform: string,
    onProgress: (progress: PullProgress) => void,
  ): Promise<LocalImage> {
    const { request, signal } = this.options;
    if (name === 'scratch') {
      const empty = this.images.heldBy(SCRATCH) ?? (await this.images.scratch(signal));
      await this.images.hold(empty.id, SCRATCH);
      return empty;
    }
    await request.fence?.checkBase(name);
    const found = request.pulls && !isImageId(name) ? undefined : this.images.find(name);
    if (found !== undefined) {
      if (platform.includes('/') && isLocal(found) && !isLocal(parsePlatform(platform))) {
        const problem = `FROM --platform=${platform}: this node has ${name} for ${platformName(found)}`;
        throw new SkeinError('not-implemented', 'not-implemented', `not implemented: ${problem}`);
      }
      return found;
    }
    await request.fence?.checkPull(name, platform);
    const auth = await request.authFor(name);
    return this.images.pull(name, {
      signal,
      onProgress,
      ...(auth !== undefined && { auth }),
      ...(platform !== '' && { platform }),
    });
  }
}
