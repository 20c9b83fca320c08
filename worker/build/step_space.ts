// What one step needs for a while: directories, mounted images, its container. All of it goes when the step is over.
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { ImageStore } from '../image/api.ts';
import { mountRoot, unmountIfMounted } from '../runtime/bundle/rootfs.ts';

export interface SpaceOptions {
  readonly directory: string;
  /** On a tmpfs, for secrets and sockets. */
  readonly runDirectory: string;
  /** The build releases all holders that begin so. */
  readonly holder: string;
}

export class StepSpace {
  private readonly images: ImageStore;
  private readonly options: SpaceOptions;
  private readonly undo: (() => unknown)[] = [];
  private count = 0;

  constructor({ images }: { readonly images: ImageStore }, options: SpaceOptions) {
    this.images = images;
    this.options = options;
  }

  /** A new, empty directory. */
  async directory(where: 'directory' | 'runDirectory' = 'directory'): Promise<string> {
    this.count += 1;
    const path = `${this.options[where]}.${this.count}`;
    await mkdir(path, { recursive: true, mode: 0o700 });
    this.defer(() => rm(path, { recursive: true, force: true }));
    return path;
  }

  /** The layers of an image, top first. The image stays until the build ends. */
  async layersOf(imageId: string): Promise<readonly string[]> {
    return (await this.images.hold(imageId, `${this.options.holder}:${imageId}`)).lowerDirs;
  }

  /** Mounts layers. What is written to `root` lands in `upper`. */
  async mount(lowerDirs: readonly string[]): Promise<{ readonly root: string; readonly upper: string }> {
    const directory = await this.directory();
    const root = await mountRoot(directory, lowerDirs);
    this.defer(() => unmountIfMounted(root));
    return { root, upper: join(directory, 'upper') };
  }

  async filesOf(imageId: string): Promise<string> {
    return (await this.mount(await this.layersOf(imageId))).root;
  }

  defer(undo: () => unknown): void {
    this.undo.push(undo);
  }

  /** Undoes all in reverse order, also if one part fails. */
  async close(onError: (error: unknown) => void): Promise<void> {
    for (const undo of this.undo.splice(0).reverse()) {
      await Promise.resolve().then(undo).catch(onError);
    }
  }
}
