// What the daemon knows of mirrors. Most nodes never have one, so the rest loads at the first use.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Timer } from '../../../shared/clock.ts';
import type { EnginePlugin } from '../../../shared/model/node.ts';
import { same } from '../../../shared/model/same.ts';
import type { MirrorSteps } from '../../../shared/protocol/mirrors.ts';
import type { LocalVolume } from '../api.ts';
import { mirrorNotOpen } from '../errors.ts';
import type { MirrorHooks } from '../replacements.ts';
import type { VolumeDefinition } from '../volume_records.ts';
import { mirrorPlugins } from './programs.ts';
import type { RealDisks, RealDisksDependencies } from './real_disks.ts';
import type { VolumeFiles } from './volume_files.ts';

/** A package that is installed counts after this time. */
const LOOK_MS = 5_000;

export class NodeMirrors implements MirrorHooks {
  private readonly dependencies: RealDisksDependencies;
  private readonly paths: { readonly directory: string; readonly claims: string };
  private loading: Promise<RealDisks> | undefined;

  constructor(
    dependencies: RealDisksDependencies,
    options: { readonly root: string; readonly execRoot: string },
  ) {
    this.dependencies = dependencies;
    this.paths = { directory: join(options.root, 'mirrors'), claims: join(options.execRoot, 'mirrors') };
    dependencies.volumes.useMirrors(this);
  }

  plugins(): readonly EnginePlugin[] {
    return mirrorPlugins();
  }

  /** Calls the listener when `plugins` has changed. Returns a function that ends this. */
  onChange(listener: () => void): () => void {
    let timer: Timer;
    const watch = (last: readonly EnginePlugin[]) => {
      timer = this.dependencies.clock.after(LOOK_MS, () => {
        const now = mirrorPlugins();
        watch(now);
        if (!same(now, last)) {
          listener();
        }
      });
    };
    watch(mirrorPlugins());
    return () => timer.cancel();
  }

  async steps(): Promise<MirrorSteps> {
    return (await this.loaded()).disks;
  }

  /** For a node that has left its cluster, or whose machine stops. Its files stay, and a later cluster finds them. */
  async halt(): Promise<void> {
    if (existsSync(this.paths.claims)) {
      await (await this.loaded()).disks.halt();
    }
  }

  /** A disk may also have an earlier folder of a plain volume. */
  async beforeRemoval(volume: LocalVolume): Promise<void> {
    const all =
      volume.mirror === undefined ? (await this.loading)?.openFiles().values() : [await this.filesOf(volume)];
    for (const files of all ?? []) {
      await files.beforeRemoval(volume);
    }
  }

  async copyOut(volume: LocalVolume): Promise<VolumeDefinition> {
    return (await this.filesOf(volume)).copyOut(volume);
  }

  async sourceOf(volume: LocalVolume): Promise<string> {
    return (await this.filesOf(volume)).sourceOf(volume.name);
  }

  private async filesOf({ name, mirror = '' }: LocalVolume): Promise<VolumeFiles> {
    return (await this.loading)?.openFiles().get(mirror) ?? Promise.reject(mirrorNotOpen(name));
  }

  private loaded(): Promise<RealDisks> {
    this.loading ??= import('./real_disks.ts')
      .then(({ openDisks }) => openDisks(this.dependencies, this.paths))
      .catch((error: unknown) => {
        this.loading = undefined;
        throw error;
      });
    return this.loading;
  }
}
