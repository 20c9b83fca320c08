// The files of this node's containers: copied out and in, compared with the image, exported. Works for containers that run and,
// if they are no tasks, for stopped ones. Helper processes do the work (file_process.ts).
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { inBatches } from '../../shared/async/batches.ts';
import { ChildAbort } from '../../shared/async/child_abort.ts';
import type { Clock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import { decompressed } from '../image/layers/compression.ts';
import type { ImageStore } from '../image/api.ts';
import { imageNotFound } from '../image/errors.ts';
import type { ContainerView } from '../plain_container/api.ts';
import type { PlainContainer } from '../plain_container/plain_container.ts';
import type { HostMount } from '../runtime/api.ts';
import { resolveInRoot } from '../runtime/bundle/rootfs.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import { resolveMounts } from '../runtime/spec_mounts.ts';
import type { LocalVolumes } from '../volume/local_volumes.ts';
import { containerEnded } from './errors.ts';
import { FileHelper, type FileHelperOptions, type FileWork } from './file_helper.ts';
import {
  type FileChange,
  type FilePlace,
  type FileStat,
  type FileTask,
  leavesNoTrace,
  type StoppedPlace,
} from './file_request.ts';
import { linesOf } from './lines.ts';
import { resumeLeft, whilePaused } from './reading_pause.ts';

/** A container may start or end between a look and the work. It rarely does so twice. */
const ATTEMPTS = 3;

export interface ContainerFilesDependencies {
  readonly clock: Clock;
  readonly runtime: ContainerRuntime;
  readonly images: Pick<ImageStore, 'find' | 'hold'>;
  readonly volumes: LocalVolumes;
}

/** Docker's names of what its events tell. */
const EVENTS: Readonly<Partial<Record<FileTask['kind'], string>>> = {
  read: 'archive-path',
  write: 'extract-to-dir',
  export: 'export',
  layer: 'commit',
};

/** The container whose files are meant. */
export interface FileOwner {
  /** As the client named it, for messages. */
  readonly reference: string;
  readonly view: ContainerView;
  /** Absent for the container of a task. */
  readonly plain?: PlainContainer;
}

export interface WriteArchive {
  /** Refuses to replace a directory by another file, or the other way round. */
  readonly keepsKinds: boolean;
  /** The container's user gets the files. Otherwise the owners in the archive do. */
  readonly toUser: boolean;
}

/** The work of a helper, and its end. */
interface Begun extends FileWork {
  /** Rejects with the helper's error. */
  readonly ended: Promise<void>;
}

export class ContainerFiles {
  private readonly dependencies: ContainerFilesDependencies;
  private readonly helper: FileHelper;

  constructor(dependencies: ContainerFilesDependencies, options: FileHelperOptions = {}) {
    this.dependencies = dependencies;
    this.helper = new FileHelper(dependencies, options);
  }

  /** After the runtime has started. */
  start(): Promise<void> {
    return resumeLeft(this.dependencies.runtime);
  }

  stop(): Promise<void> {
    return this.helper.stop();
  }

  /** @param path one character for each byte @throws SkeinError `no-such-file` */
  async stat(owner: FileOwner, path: string, signal: AbortSignal): Promise<FileStat> {
    const { ready, ended } = await this.begin(owner, { kind: 'stat', path }, signal);
    await ended;
    return statOf(ready);
  }

  /** Packs a file or directory. @throws SkeinError `no-such-file`, `container-ended` */
  async read(
    owner: FileOwner,
    path: string,
    signal: AbortSignal,
  ): Promise<{ readonly stat: FileStat; readonly archive: AsyncIterable<Buffer> }> {
    const begun = await this.begin(owner, { kind: 'read', path }, signal);
    return { stat: statOf(begun.ready), archive: outputOf(begun) };
  }

  /**
   * Unpacks an archive, compressed or not, into a directory.
   * @throws SkeinError `no-such-file`, `not-a-directory`, `read-only`, `kind-differs`, `damaged-archive` …
   */
  async write(
    owner: FileOwner,
    path: string,
    archive: Readable,
    { keepsKinds, toUser }: WriteArchive,
    signal: AbortSignal,
  ): Promise<void> {
    const user = toUser ? this.userOf(owner.view) : '';
    const task: FileTask = { kind: 'write', path, keepsKinds, ...(user !== '' && { user }) };
    const { input, ended } = await this.begin(owner, task, signal);
    // A helper that fails breaks the pipe. Its own error says why.
    const sent = pipeline(
      decompressed(archive, 'the archive'),
      inBatches(this.dependencies.clock),
      input,
    ).then(
      () => undefined,
      (error: unknown) => ({ error }),
    );
    await ended;
    const failure = await sent;
    if (failure !== undefined) {
      throw failure.error;
    }
  }

  /** Packs the whole root, without volumes and other mounts. */
  async export(owner: FileOwner, signal: AbortSignal): Promise<AsyncIterable<Buffer>> {
    return outputOf(await this.begin(owner, { kind: 'export' }, signal));
  }

  /** What the container changed in its root, as lines of JSON (`FileChange`). */
  async changes(owner: FileOwner, signal: AbortSignal): Promise<AsyncIterable<FileChange>> {
    return changesOf(outputOf(await this.beginUpper(owner, 'changes', signal)));
  }

  /**
   * What the container changed in its root, as an uncompressed layer of an image.
   * @param options.isPaused pauses a plain container meanwhile. A task goes on, because its health would suffer
   */
  async layer(
    owner: FileOwner,
    signal: AbortSignal,
    options: { readonly isPaused: boolean } = { isPaused: false },
  ): Promise<AsyncIterable<Buffer>> {
    const layer = outputOf(await this.beginUpper(owner, 'layer', signal));
    const { plain } = owner;
    return options.isPaused && plain !== undefined
      ? whilePaused(this.dependencies.runtime, plain, layer)
      : layer;
  }

  private userOf({ record }: ContainerView): string {
    const image = this.dependencies.images.find(record.imageId);
    return (record.config.spec.user ?? '') || (image?.config.user ?? '');
  }

  private async beginUpper(owner: FileOwner, kind: 'changes' | 'layer', signal: AbortSignal): Promise<Begun> {
    const { runtime, images } = this.dependencies;
    const { view, plain, reference } = owner;
    const id = runtimeId(view);
    if (plain === undefined && runtime.living.initOf(id) === undefined) {
      throw containerEnded(reference);
    }
    const path = join(plain?.writable ?? runtime.bundleDirectory(id), 'upper');
    // A container that never started has none.
    await mkdir(path, { recursive: true, mode: 0o755 });
    const { lowerDirs } = await images.hold(view.record.imageId, id);
    return this.startHelper(owner, { kind: 'directory', path }, { kind, lowerDirs }, signal);
  }

  /** Begins work in the container's root. A stopped container cannot start before the work has ended. */
  private begin(owner: FileOwner, task: FileTask, signal: AbortSignal): Promise<Begun> {
    return new Promise((resolve, reject) => {
      this.inRoot(owner, task, signal, async (place, ending) => {
        const begun = await this.startHelper(owner, place, task, ending);
        resolve(begun);
        // The caller gets its error.
        await begun.ended.catch(() => undefined);
      }).catch(reject);
    });
  }

  private async inRoot(
    owner: FileOwner,
    task: FileTask,
    signal: AbortSignal,
    work: (place: FilePlace, signal: AbortSignal) => Promise<void>,
  ): Promise<void> {
    const { runtime } = this.dependencies;
    const id = runtimeId(owner.view);
    for (let attempt = 1; attempt <= ATTEMPTS; attempt += 1) {
      const init = runtime.living.initOf(id);
      if (init !== undefined) {
        // An export has no volumes. They are not mounted in skeind's own namespace.
        const merged = join(runtime.bundleDirectory(id), 'merged');
        const isBare = task.kind === 'export';
        try {
          await work(
            isBare ? { kind: 'directory', path: merged, process: init } : { kind: 'running', process: init },
            signal,
          );
          return;
        } catch (error) {
          const isGone = error instanceof SkeinError && error.code === 'container-not-running';
          if (!isGone || !(await runtime.living.endsSoon(id, init))) {
            throw error;
          }
        }
      }
      const { plain } = owner;
      const isDone = await plain?.whileStopped(async (daemonEnds) => {
        const ending = new ChildAbort(signal, daemonEnds);
        try {
          await this.withRoot(owner, plain, task, ending.signal, work);
        } finally {
          ending.release();
        }
      });
      if (isDone === true) {
        return;
      }
    }
    throw containerEnded(owner.reference);
  }

  /** Finds all that belongs to the root of a stopped container. */
  private async withRoot(
    owner: FileOwner,
    { id, record, writable }: PlainContainer,
    task: FileTask,
    signal: AbortSignal,
    work: (place: FilePlace, signal: AbortSignal) => Promise<void>,
  ): Promise<void> {
    const { images, volumes, runtime } = this.dependencies;
    const { lowerDirs } = await images.hold(record.imageId, id);
    const image = images.find(record.imageId);
    if (image === undefined) {
      throw imageNotFound(record.imageId);
    }
    const { spec } = record.config;
    const bare: StoppedPlace = {
      kind: 'stopped',
      staging: `${runtime.runDirectory(id)}-files`,
      lowerDirs,
      writable,
      mounts: [],
      readOnly: false,
    };
    if (task.kind === 'export') {
      await work(bare, signal);
      return;
    }
    try {
      const resolved = await resolveMounts(volumes, id, spec, image.config.volumes, signal);
      if (record.startedAt === 0 && resolved.some(({ fill }) => fill !== undefined)) {
        await this.fill(owner, bare, resolved, signal);
      }
      await runtime.subpaths.during(resolved, (mounts) =>
        work({ ...bare, mounts, readOnly: spec.readOnly }, signal),
      );
    } finally {
      await volumes.unmount(id);
    }
  }

  /** Fills new volumes with the image's files, as the first start does. After a copy they would no longer be empty. */
  private async fill(
    owner: FileOwner,
    place: StoppedPlace,
    mounts: readonly HostMount[],
    signal: AbortSignal,
  ): Promise<void> {
    const { pid, ready, input, ended } = await this.startHelper(owner, place, { kind: 'hold' }, signal);
    try {
      const root = `/proc/${pid}/root${ready.root ?? ''}`;
      for (const { target, fill } of mounts) {
        await fill?.(await resolveInRoot(root, target));
      }
    } finally {
      input.end();
      await ended;
    }
  }

  private startHelper(
    owner: FileOwner,
    place: FilePlace,
    task: FileTask,
    signal: AbortSignal,
  ): Promise<Begun> {
    return new Promise((resolve, reject) => {
      const request = { container: owner.reference, place, task };
      const ended: Promise<void> = this.helper.run(request, signal, (work) => {
        if (task.kind !== 'write' && task.kind !== 'hold' && !leavesNoTrace(request)) {
          work.input.end();
        }
        const event = EVENTS[task.kind];
        if (event !== undefined) {
          this.dependencies.runtime.emit(runtimeId(owner.view), event);
        }
        resolve({ ...work, ended });
      });
      ended.catch(reject);
    });
  }
}

/** The runtime knows the container of a task by the task's id. */
function runtimeId({ taskId, record }: ContainerView): string {
  return taskId ?? record.id;
}

function statOf({ stat }: FileWork['ready']): FileStat {
  if (stat === undefined) {
    throw new Error('the helper did not look at the file');
  }
  return stat;
}

/** Fails if the helper does, so that no half archive looks complete. */
async function* outputOf({ output, ended }: Begun): AsyncGenerator<Buffer> {
  yield* output;
  await ended;
}

async function* changesOf(output: AsyncIterable<Buffer>): AsyncGenerator<FileChange> {
  for await (const line of linesOf(output)) {
    yield JSON.parse(line);
  }
}
