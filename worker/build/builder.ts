// The builder of this node: admits builds, owns what they share, and removes what they leave. The code of a build itself is
// loaded with the first one.
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { PendingWork } from '../../shared/async/pending_work.ts';
import { Semaphore } from '../../shared/async/semaphore.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import { newId } from '../../shared/ids.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { LocalImage } from '../image/api.ts';
import { explainFullDisk } from '../image/disk_space.ts';
import { mountsBelow } from '../kernel/mounts/mount_table.ts';
import { unmountIfMounted } from '../runtime/bundle/rootfs.ts';
import { AgentSockets } from './agent_sockets.ts';
import type { BuildRequest, CacheUsage, Tell } from './api.ts';
import type { BuilderDependencies, BuildTools } from './build_tools.ts';
import { CacheMounts } from './cache_mounts.ts';
import { FileWorkers } from './files/file_workers.ts';
import { Locks } from './locks.ts';
import { StepKeeper } from './step_keeper.ts';

/** Each runs containers and processes of its own. */
const BUILDS_MAX = 4;
/** In the cache. Each makes every change of the image store a little slower. */
const STEPS_MAX = 1000;
/** With less on the disk, the next build or pull needs the room more than old steps do. */
const FREE_MIN_BYTES = 2 * 1024 ** 3;
/** Holds images while a build uses them. */
const BUILDING = 'build:';

export class Builder implements Startable {
  readonly agents: AgentSockets;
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
    this.dependencies = {
      ...dependencies,
      agents: this.agents,
      caches: new CacheMounts(join(options.root, 'build', 'cache')),
      workers: new FileWorkers(dependencies),
      steps: new StepKeeper(dependencies, { ...options, stepsMax: STEPS_MAX, freeMinBytes: FREE_MIN_BYTES }),
      stepLocks: new Locks(),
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
   * Forgets the steps of earlier builds, and what `RUN --mount=type=cache` kept.
   * @param isChosen absent: all steps. The files of cache mounts have no age and no labels, so a choice leaves them.
   */
  async prune(
    isChosen?: (step: LocalImage) => boolean,
  ): Promise<{ readonly deleted: readonly string[]; readonly reclaimedBytes: number }> {
    const { steps, caches } = this.dependencies;
    // The age of a step counts from its last use.
    const { deleted, reclaimedBytes } = await steps.prune(
      isChosen && ((step) => isChosen({ ...step, createdAt: steps.usedAt(step) })),
    );
    return {
      deleted,
      reclaimedBytes: reclaimedBytes + (isChosen === undefined ? await caches.prune() : 0),
    };
  }

  /** @param stepSizes by image id */
  async usage(stepSizes: ReadonlyMap<string, number>): Promise<readonly CacheUsage[]> {
    const { images, steps, caches } = this.dependencies;
    const ofStep = (step: LocalImage): CacheUsage => ({
      kind: 'step',
      id: step.id,
      sizeBytes: stepSizes.get(step.id) ?? 0,
      createdAt: step.createdAt,
      usedAt: steps.usedAt(step),
      isInUse: steps.isInUse(step),
    });
    return [
      ...images
        .list()
        // The empty image of `FROM scratch` is no step, and has no date.
        .filter(({ id, createdAt }) => stepSizes.has(id) && createdAt > 0)
        .map(ofStep),
      ...(await caches.usage()),
    ];
  }

  build(request: BuildRequest, tell: Tell, signal: AbortSignal): Promise<LocalImage> {
    const { steps } = this.dependencies;
    return this.builds.add(this.slots.run(() => steps.during(() => this.buildNow(request, tell, signal))));
  }

  private async buildNow(request: BuildRequest, tell: Tell, cancelled: AbortSignal): Promise<LocalImage> {
    const { build } = await import('./build.ts');
    const { random, steps, log } = this.dependencies;
    const id = newId(random);
    const directory = join(this.directory, id);
    const ending = new ChildAbort(cancelled, this.stopping.signal);
    try {
      await mkdir(directory, { recursive: true, mode: 0o700 });
      return await build(this.dependencies, {
        request,
        tell,
        signal: ending.signal,
        directory,
        runDirectory: join(this.runDirectory, id),
        holder: BUILDING + id,
      });
    } catch (error) {
      throw explainFullDisk(error);
    } finally {
      ending.release();
      await this.clear(id)
        .then(() => steps.trim())
        .catch((error: unknown) => log.warn({ error: errorMessage(error) }, 'cannot clean up after a build'));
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
