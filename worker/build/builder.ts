// The builder of this node: admits builds, owns what they share, and removes what they leave. The code of a build itself is
// loaded with the first one.
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { PendingWork } from '../../shared/async/pending_work.ts';
import { Semaphore } from '../../shared/async/semaphore.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import { newId } from '../../shared/ids.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { Random } from '../../shared/random.ts';
import type { ImageStore, LocalImage } from '../image/api.ts';
import { isCachedStep } from '../image/removal.ts';
import { mountsBelow } from '../kernel/mount_table.ts';
import type { Containers } from '../plain_container/containers.ts';
import { unmountIfMounted } from '../runtime/bundle/rootfs.ts';
import { AgentSockets } from './agent_sockets.ts';
import type { BuildRequest, Tell } from './api.ts';
import { CacheMounts } from './cache_mounts.ts';
import { FileWorkers } from './files/file_workers.ts';
import { Locks } from './locks.ts';

/** Each runs containers and processes of its own. */
const BUILDS_MAX = 4;
/** Holds images while a build uses them. */
const BUILDING = 'build:';

export interface BuilderDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly images: ImageStore;
  readonly containers: Containers;
}

/** What all builds share. */
export interface BuildTools extends BuilderDependencies {
  readonly workers: FileWorkers;
  readonly caches: CacheMounts;
  readonly agents: AgentSockets;
  readonly stepLocks: Locks;
}

export class Builder implements Startable {
  readonly agents: AgentSockets;
  readonly caches: CacheMounts;
  private readonly dependencies: BuildTools;
  private readonly directory: string;
  private readonly runDirectory: string;
  private readonly slots = new Semaphore(BUILDS_MAX);
  private readonly builds = new PendingWork();
  private readonly stopping = new AbortController();

  /** @param options.execRoot a tmpfs: secrets never lie on a disk */
  constructor(
    dependencies: BuilderDependencies,
    options: { readonly root: string; readonly execRoot: string },
  ) {
    this.directory = join(options.root, 'build', 'steps');
    this.runDirectory = join(options.execRoot, 'build');
    this.agents = new AgentSockets(dependencies);
    this.caches = new CacheMounts(join(options.root, 'build', 'cache'));
    this.dependencies = {
      ...{ ...dependencies, agents: this.agents, caches: this.caches },
      ...{ workers: new FileWorkers(dependencies), stepLocks: new Locks() },
    };
  }

  /** Removes what the builds of a killed daemon left. */
  async start(): Promise<void> {
    const { containers, log } = this.dependencies;
    try {
      const steps = containers.list().filter(({ record }) => record.config.isBuildStep === true);
      await Promise.all(steps.map((container) => container.remove({ force: true, volumes: true })));
      await Promise.all((await mountsBelow(this.directory)).map(unmountIfMounted));
      await this.clear('');
    } catch (error) {
      log.warn({ error: errorMessage(error) }, 'cannot remove what earlier builds left');
    }
  }

  async stop(): Promise<void> {
    this.stopping.abort(new SkeinError('unavailable', 'stopping', 'skeind is stopping: build again later'));
    await this.builds.settled();
    await this.dependencies.workers.stop();
  }

  /**
   * Forgets steps that no image with a name has, and what `RUN --mount=type=cache` kept.
   * @param isChosen absent: all steps. The files of cache mounts have no age and no labels, so a choice leaves them.
   */
  async prune(
    isChosen?: (step: LocalImage) => boolean,
  ): Promise<{ readonly deleted: readonly string[]; readonly reclaimedBytes: number }> {
    const { images } = this.dependencies;
    const cached = images.cachedSteps();
    const kept = new Map(
      [...cached].filter(([id]) => {
        const step = images.find(id);
        return isChosen !== undefined && step !== undefined && !isChosen(step);
      }),
    );
    await images.retainHolders(new Set([...kept.values()].flat()), isCachedStep);
    const { deleted, reclaimedBytes } = await images.prune(({ id }) => cached.has(id) && !kept.has(id));
    return {
      deleted,
      reclaimedBytes: reclaimedBytes + (isChosen === undefined ? await this.caches.prune() : 0),
    };
  }

  build(request: BuildRequest, tell: Tell, signal: AbortSignal): Promise<LocalImage> {
    return this.builds.add(this.slots.run(() => this.buildNow(request, tell, signal)));
  }

  private async buildNow(request: BuildRequest, tell: Tell, cancelled: AbortSignal): Promise<LocalImage> {
    const { build } = await import('./build.ts');
    const id = newId(this.dependencies.random);
    const directory = join(this.directory, id);
    const ending = new ChildAbort(cancelled, this.stopping.signal);
    try {
      await mkdir(directory, { recursive: true, mode: 0o700 });
      return await build(this.dependencies, {
        ...{ request, tell, signal: ending.signal },
        ...{ directory, runDirectory: join(this.runDirectory, id), holder: BUILDING + id },
      });
    } finally {
      ending.release();
      await this.clear(id);
    }
  }

  /** @param id of a build. Empty: all */
  private async clear(id: string): Promise<void> {
    // The files first, because the disk may be full.
    await rm(join(this.runDirectory, id), { recursive: true, force: true });
    await rm(join(this.directory, id), { recursive: true, force: true });
    await this.dependencies.images.retainHolders(new Set(), (holder) => holder.startsWith(BUILDING + id));
  }
}
