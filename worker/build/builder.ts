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
import { BUILDING } from '../image/store/removal.ts';
import { mountsBelow } from '../kernel/mounts/mount_table.ts';
import { unmountIfMounted } from '../runtime/bundle/rootfs.ts';
import { AgentSockets } from './agent_sockets.ts';
import type { BuildRequest, CacheUsage, RemoteSource, Tell } from './api.ts';
import type { BuilderDependencies, BuildTools } from './build_tools.ts';
import { KeptDirectories } from './kept_directories.ts';
import { FileWorkers } from './files/file_workers.ts';
import type { SpaceOptions } from './step_space.ts';
import { Locks } from './locks.ts';
import { StepKeeper } from './step_keeper.ts';

/** Each runs containers and processes of its own. */
const BUILDS_MAX = 4;
/** In the cache. Each makes every change of the image store a little slower. */
const STEPS_MAX = 1000;
/** Copies of clients' folders. A compose file needs about one for each service. */
const FOLDERS_MAX = 32;
/** With less on the disk, the next build or pull needs the room more than old steps do. */
const FREE_MIN_BYTES = 2 * 1024 ** 3;

type Work<T> = (place: SpaceOptions & { readonly signal: AbortSignal }) => Promise<T>;

export class Builder implements Startable {
  readonly agents: AgentSockets;
  /** For secrets and sockets. Each start empties it. */
  readonly runDirectory: string;
  private readonly dependencies: BuildTools;
  private readonly directory: string;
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
      caches: new KeptDirectories(join(options.root, 'build', 'cache'), 'mount'),
      folders: new KeptDirectories(join(options.root, 'build', 'folders'), 'folder'),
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
   * Forgets the steps of earlier builds, and the directories that they kept.
   * @param isChosen absent: all. Directories have an id, and no image.
   */
  async prune(
    isChosen?: (id: string, step?: LocalImage) => boolean,
  ): Promise<{ readonly deleted: readonly string[]; readonly reclaimedBytes: number }> {
    const { steps, caches, folders } = this.dependencies;
    // The age of a step counts from its last use.
    const { deleted, reclaimedBytes } = await steps.prune(
      isChosen && ((step) => isChosen(step.id, { ...step, createdAt: steps.usedAt(step) })),
    );
    const directories = [...(await caches.prune(isChosen)), ...(await folders.prune(isChosen))];
    return {
      deleted: [...deleted, ...directories.map(({ id }) => id)],
      reclaimedBytes: directories.reduce((sum, { sizeBytes }) => sum + sizeBytes, reclaimedBytes),
    };
  }

  /** @param stepSizes by image id */
  async usage(stepSizes: ReadonlyMap<string, number>): Promise<readonly CacheUsage[]> {
    const { images, steps, caches, folders } = this.dependencies;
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
      ...(await folders.usage()),
    ];
  }

  build(request: BuildRequest, tell: Tell, signal: AbortSignal): Promise<LocalImage> {
    return this.admit(signal, async (place) => {
      const { build } = await import('./build.ts');
      return build(this.dependencies, { ...place, request, tell });
    });
  }

  /** Fetches the source for one small file. Undefined if it has none. */
  readRemote(source: RemoteSource, path: string, signal: AbortSignal): Promise<string | undefined> {
    return this.admit(signal, async (place) => {
      const { readRemoteText } = await import('./context/remote.ts');
      return readRemoteText(this.dependencies, source, path, place);
    });
  }

  private admit<T>(signal: AbortSignal, work: Work<T>): Promise<T> {
    const { steps } = this.dependencies;
    return this.builds.add(this.slots.run(() => steps.during(() => this.run(signal, work))));
  }

  private async run<T>(cancelled: AbortSignal, work: Work<T>): Promise<T> {
    const { random, steps, folders, log } = this.dependencies;
    const id = newId(random);
    const directory = join(this.directory, id);
    const ending = new ChildAbort(cancelled, this.stopping.signal);
    try {
      ending.signal.throwIfAborted();
      await mkdir(directory, { recursive: true, mode: 0o700 });
      return await work({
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
        .then(async () => folders.trim((await steps.isDiskShort()) ? 0 : FOLDERS_MAX))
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
