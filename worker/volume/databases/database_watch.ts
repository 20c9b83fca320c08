// Finds the databases of this node: folders in which a task has run a well-known server, beside that server's own file.
// It looks in the background, at one path at a time, so that a path that hangs takes only one thread.
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import type { NodeVolume } from '../../../shared/model/volumes/node_volumes.ts';
import type { NodeContainer, NodeSight, Sighting, Sightings, Writer } from './api.ts';

/** The pause between two looks at a container is a tenth of its age, within these limits. */
const PAUSE_MS = { min: 500, max: 10_000 };
/** A folder that a task has written for so long without a server is no database. An entrypoint script needs less. */
const SETTLED_MS = 30_000;

export interface DatabaseWatchDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly sight: NodeSight;
  readonly sightings: Sightings;
}

/**
 * What the node has seen of a piece of data, which is given by a test for the paths of its mounts.
 * @param volumeFolder if the test asks for this folder and all below it. That saves a search among all mounts of the node
 */
type Verdicts = (
  has: (path: string) => boolean,
  volumeFolder?: string,
) => Pick<NodeVolume, 'isDatabase' | 'server'>;

interface Watched {
  readonly writer: Writer;
  /** The kinds of servers that it has run, each with whether its file was found. */
  readonly servers: Map<string, boolean>;
  dueAt: number;
  isSettled: boolean;
}

export class DatabaseWatch implements Startable {
  private readonly dependencies: DatabaseWatchDependencies;
  private readonly watched = new Map<Id, Watched>();
  private readonly listeners = new Set<() => void>();
  private timer: Timer | undefined;
  private isLooking = false;
  private isStopped = false;

  constructor(dependencies: DatabaseWatchDependencies) {
    this.dependencies = dependencies;
  }

  async start(): Promise<void> {
    this.wake();
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    this.timer?.cancel();
  }

  /** A task is about to start. */
  wake(): void {
    if (this.timer === undefined && !this.isLooking && !this.isStopped) {
      this.timer = this.dependencies.clock.after(PAUSE_MS.min, () => void this.lookAtAll());
    }
  }

  /** Returns a function that removes the listener. */
  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  async verdicts(): Promise<Verdicts> {
    const seen = [...(await this.dependencies.sightings.all())];
    const settled = [...this.watched.values()].filter(({ isSettled }) => isSettled);
    const written = settled.flatMap(({ writer }) => writer.folders.map(({ source }) => source));
    const writtenWithin = new Set(written.flatMap(pathsUpFrom));
    return (has, volumeFolder) => {
      const [, sighting] = seen.findLast(([path]) => has(path)) ?? [];
      if (sighting !== undefined) {
        return { isDatabase: true, server: sighting.service };
      }
      const isWritten = volumeFolder === undefined ? written.some(has) : writtenWithin.has(volumeFolder);
      return isWritten ? { isDatabase: false } : {};
    };
  }

  /** Forgets the databases in a volume that is removed or replaced. */
  async forget(has: (path: string) => boolean): Promise<void> {
    const { sightings } = this.dependencies;
    for (const path of [...(await sightings.all()).keys()].filter(has)) {
      await sightings.put(path, undefined);
    }
  }

  private async lookAtAll(): Promise<void> {
    const { clock, log, sight } = this.dependencies;
    this.timer = undefined;
    this.isLooking = true;
    const running = new Map(sight.containers().map((one) => [one.id, one]));
    for (const { id, phase } of running.values()) {
      const isNew = phase === 'running' && !this.watched.has(id);
      const writer = isNew ? sight.writerOf(id) : undefined;
      if (writer?.task !== undefined) {
        this.watched.set(id, { writer, servers: new Map(), dueAt: 0, isSettled: false });
      }
    }
    for (const [id, watched] of this.watched) {
      const container = running.get(id);
      const hasEnded = container?.phase !== 'running';
      // An ended container gets a last look, because Redis may write its first file while it stops.
      if (hasEnded || watched.dueAt <= clock.monotonic()) {
        await this.lookAt(watched, hasEnded ? undefined : container).catch((error: unknown) =>
          log.warn({ task: id, error: errorMessage(error) }, 'cannot tell whether a task serves a database'),
        );
      }
      if (hasEnded) {
        this.watched.delete(id);
      }
    }
    this.isLooking = false;
    const mayStart = ({ id, phase }: NodeContainer) => phase !== 'exited' && sight.writerOf(id)?.task;
    if (this.watched.size > 0 || sight.containers().some(mayStart)) {
      this.wake();
    }
  }

  /** @param container undefined if it has ended */
  private async lookAt(watched: Watched, container: NodeContainer | undefined): Promise<void> {
    const { clock, sight } = this.dependencies;
    const { writer, servers } = watched;
    const ageMs = container === undefined ? 0 : clock.now() - container.startedAt;
    watched.dueAt = clock.monotonic() + Math.min(ageMs / 10, PAUSE_MS.max);
    const hasAllFiles = () => [...servers.values()].every(Boolean);
    if (watched.isSettled && servers.size > 0 && hasAllFiles()) {
      return;
    }
    for (const kind of container === undefined ? [] : await sight.serversIn(writer.id)) {
      servers.set(kind, servers.get(kind) ?? false);
    }
    if (!hasAllFiles()) {
      await this.findFiles(watched);
    }
    if (!watched.isSettled && ageMs >= SETTLED_MS) {
      await this.forgetEmptied(writer);
      watched.isSettled = true;
      this.tell();
    }
  }

  private async findFiles({ writer, servers }: Watched): Promise<void> {
    for (const { source } of writer.folders) {
      const { files } = await this.dependencies.sight.contentOf(source);
      for (const [kind, file] of [...files].filter(([one]) => servers.has(one))) {
        await this.note(source, { kind, file, service: writer.name, program: writer.program });
        servers.set(kind, true);
      }
    }
  }

  /** A person has deleted the database, and the folder has other data now. */
  private async forgetEmptied({ folders }: Writer): Promise<void> {
    const { sight, sightings } = this.dependencies;
    for (const { source } of folders) {
      const file = (await sightings.all()).get(source)?.file;
      if (file !== undefined && !(await sight.exists(file))) {
        await this.note(source, undefined);
      }
    }
  }

  private async note(folder: string, sighting: Sighting | undefined): Promise<void> {
    const { sightings } = this.dependencies;
    if (!same((await sightings.all()).get(folder), sighting)) {
      await sightings.put(folder, sighting);
      this.tell();
    }
  }

  private tell(): void {
    for (const listener of this.listeners) {
      listener();
    }
  }
}

function pathsUpFrom(path: string): readonly string[] {
  const end = path.lastIndexOf('/');
  return end > 0 ? [path, ...pathsUpFrom(path.slice(0, end))] : [path];
}
