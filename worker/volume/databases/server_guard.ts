// One database, one server. Decides whether a container may start beside the others of this node, and trusts no manager.
// Two plain containers are left alone, as in Docker.
import { isOneOff } from '../../../shared/api/one_off.ts';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { type ContainerTask, isTerminal, taskStateRank } from '../../../shared/model/task.ts';
import { DATA_IN_USE, SHARED_WRITES_LABEL } from '../../../shared/model/volumes/volume.ts';
import { isSameStart } from '../../../shared/server_command.ts';
import { unsharedWrites } from '../../../shared/task_data.ts';
import type {
  FolderContent,
  FolderIdentity,
  NodeSight,
  Sighting,
  Sightings,
  Writer,
  WrittenFolder,
} from './api.ts';

/** A task that is held back asks again after this time. Each question searches the folder, so a long wait asks rarely. */
const RETRY_MS = { passing: 250, lasting: 2_000 };
/** The managers replace a task that has ended within this time. Its service keeps its database meanwhile. */
const SUCCESSOR_MS = 10_000;

export interface ServerGuardDependencies {
  readonly clock: Clock;
  readonly sight: NodeSight;
  readonly sightings: Sightings;
}

/** What the agent knows and does while one of its tasks waits. */
export interface Turn {
  /** All of the node. One that is no longer assigned has the desired state `remove`. */
  readonly tasks: () => readonly ContainerTask[];
  readonly onWait: (reason: string, isPassing: boolean) => void;
  readonly endTask: (id: Id) => void;
  readonly signal: AbortSignal;
}

/** The server that is there already. */
interface First extends Pick<Writer, 'name' | 'task'> {
  /** Where the second one has the files. */
  readonly target: string;
}

/** What one decision has read, so that a hundred replicas on one volume cost one search. */
interface Seen {
  readonly identities: Map<string, FolderIdentity | undefined>;
  readonly contents: Map<string, FolderContent>;
}

export class ServerGuard {
  private readonly dependencies: ServerGuardDependencies;
  /** Tasks that may start, and do not run yet. */
  private readonly admitted = new Set<Id>();

  constructor(dependencies: ServerGuardDependencies) {
    this.dependencies = dependencies;
  }

  /** For a plain container. @throws SkeinError `data-in-use` */
  async refuseSecond(mine: Writer): Promise<void> {
    const first = await this.findFirst(mine, () => undefined);
    if (first !== undefined) {
      throw new SkeinError('conflict', DATA_IN_USE, reasonOf(mine, first));
    }
  }

  /** Resolves when the task is no second server. @throws SkeinError `data-in-use` for a one-off command */
  async awaitTurn(id: Id, { tasks, onWait, endTask, signal }: Turn): Promise<void> {
    const { clock, sight } = this.dependencies;
    let told = '';
    // Each round reads the task anew, because a person may add the label. The signal ends the wait.
    for (let mine = sight.writerOf(id); mine !== undefined; mine = sight.writerOf(id)) {
      const first =
        (await this.returningServer(mine, tasks())) ??
        (await this.findFirst(mine, () => this.admitted.add(id)));
      if (first === undefined) {
        return;
      }
      if (mine.task !== undefined && isOneOff(mine.task)) {
        throw new SkeinError('conflict', DATA_IN_USE, reasonOf(mine, first));
      }
      // A start-first update would wait for ever, because it ends the old task only when the new one runs.
      if (first.task !== undefined && isReplacedBy(first.task, mine.task)) {
        endTask(first.task.id);
      }
      const isPassing = isLeaving(tasks().find((task) => task.id === first.task?.id));
      const reason = isPassing
        ? `waiting until ${first.name} has left the database in ${first.target}`
        : reasonOf(mine, first);
      if (reason !== told) {
        told = reason;
        onWait(reason, isPassing);
      }
      await clock.sleep(isPassing ? RETRY_MS.passing : RETRY_MS.lasting, signal);
    }
  }

  /**
   * Two tasks may ask at the same moment. So this goes on until no container is left that it has not compared.
   * @param onFree called before any other task can be admitted
   */
  private async findFirst(mine: Writer, onFree: () => void): Promise<First | undefined> {
    const compared = new Set([mine.id]);
    const seen: Seen = { identities: new Map(), contents: new Map() };
    for (let next = this.started(compared); next.length > 0; next = this.started(compared)) {
      for (const other of next) {
        compared.add(other.id);
        const target = await this.contestedBy(mine, other, seen);
        if (target !== undefined) {
          return { name: other.name, task: other.task, target };
        }
      }
    }
    onFree();
    return undefined;
  }

  /** The writers that run, or that will start without asking again. */
  private started(except: ReadonlySet<Id>): readonly Writer[] {
    const { sight } = this.dependencies;
    const phases = new Map(sight.containers().map(({ id, phase }) => [id, phase]));
    for (const id of [...this.admitted].filter((one) => phases.get(one) !== 'created')) {
      this.admitted.delete(id);
    }
    const writers: Writer[] = [];
    for (const [id, phase] of phases) {
      const writer = phase === 'exited' || except.has(id) ? undefined : sight.writerOf(id);
      const willAsk = phase === 'created' && writer?.task !== undefined && !this.admitted.has(id);
      if (writer !== undefined && !willAsk) {
        writers.push(writer);
      }
    }
    return writers;
  }

  /** The target of a mount of `mine` in which both would run the same server. */
  private async contestedBy(mine: Writer, other: Writer, seen: Seen): Promise<string | undefined> {
    const { sight, sightings } = this.dependencies;
    const known = await sightings.all();
    const hasSighting = mine.folders.some(({ source }) => known.has(source));
    const isTwin = isSameStart(other.program, mine.program, mine.entrypointWords);
    const mayServe = mine.kind !== undefined || isTwin || hasSighting;
    if (!mayServe || (mine.task ?? other.task) === undefined) {
      return undefined;
    }
    for (const [ours, theirs] of guardedPairs(mine, other)) {
      const folder = await this.commonFolder(ours, theirs, seen);
      if (folder === undefined) {
        continue;
      }
      const { files, isEmpty } = await remembered(seen.contents, folder, (path) => sight.contentOf(path));
      // Two servers begin together, and the first has not made its files yet.
      const areNewServers = mine.kind !== undefined && mine.kind === other.kind;
      if (areNewServers && isEmpty && theirs.isForData) {
        return ours.target;
      }
      const sighting = known.get(ours.source) ?? known.get(theirs.source);
      for (const kind of files.keys()) {
        const wouldServe = isTwin || runs(mine, kind, sighting);
        if (wouldServe && (await this.holds(other, kind, sighting))) {
          return ours.target;
        }
      }
    }
    return undefined;
  }

  /** A one-off command may write a database only while its server is stopped, and then it may be a repair. */
  private async holds(other: Writer, kind: string, sighting: Sighting | undefined): Promise<boolean> {
    const isRepair = other.task !== undefined && isOneOff(other.task) && sighting?.kind === kind;
    return (
      isRepair || runs(other, kind, sighting) || (await this.dependencies.sight.serversIn(other.id)).has(kind)
    );
  }

  /** The folder that both mounts show, also through a link, or because one lies inside the other. */
  private async commonFolder(a: WrittenFolder, b: WrittenFolder, seen: Seen): Promise<string | undefined> {
    const identify = (path: string) => this.dependencies.sight.identify(path);
    const one = await remembered(seen.identities, a.source, identify);
    const other = await remembered(seen.identities, b.source, identify);
    if (one === undefined || other === undefined) {
      return undefined;
    }
    if (one.inode === other.inode || one.path.startsWith(`${other.path}/`)) {
      return one.path;
    }
    return other.path.startsWith(`${one.path}/`) ? other.path : undefined;
  }

  /** The server is between two tasks, as after a crash or a reboot. A second one that has waited must not take its place. */
  private async returningServer(mine: Writer, tasks: readonly ContainerTask[]): Promise<First | undefined> {
    const { clock, sightings } = this.dependencies;
    const known = await sightings.all();
    const names = mine.task === undefined ? [] : unsharedWrites(mine.task);
    for (const { source, target } of mine.folders.filter(({ isShared }) => !isShared)) {
      const sighting = known.get(source);
      if (sighting === undefined || sighting.service === mine.name || !runs(mine, sighting.kind, sighting)) {
        continue;
      }
      const task = tasks
        .filter(({ serviceName }) => serviceName === sighting.service)
        .filter((other) => keepsPlace(other, clock.now()))
        .findLast((other) => unsharedWrites(other).some((name) => names.includes(name)));
      if (task !== undefined) {
        return { name: sighting.service, task, target };
      }
    }
    return undefined;
  }
}

/** By its command, or because its image and command have run that server here before. */
function runs(writer: Writer, kind: string, sighting: Sighting | undefined): boolean {
  const hasRunIt =
    sighting?.kind === kind && isSameStart(sighting.program, writer.program, writer.entrypointWords);
  return writer.kind === kind || hasRunIt;
}

/** No label frees these. The replicas of a cache have nothing to lose. */
function guardedPairs(mine: Writer, other: Writer): readonly (readonly [WrittenFolder, WrittenFolder])[] {
  const areReplicas = isReplicaOf(mine, other);
  const guarded = ({ folders }: Writer) =>
    folders.filter(({ isShared }) => !isShared).filter(({ isCache }) => !(isCache && areReplicas));
  return guarded(mine).flatMap((ours) => guarded(other).map((theirs) => [ours, theirs] as const));
}

function isReplicaOf(mine: Writer, { task }: Pick<Writer, 'task'>): boolean {
  return task !== undefined && task.serviceId === mine.task?.serviceId;
}

function isReplacedBy(old: ContainerTask, next: ContainerTask | undefined): boolean {
  const isSameReplica = old.serviceId === next?.serviceId && old.slot === next.slot;
  return isSameReplica && old.meta.createdAt < next.meta.createdAt;
}

function isLeaving(task: ContainerTask | undefined): boolean {
  return task !== undefined && (isTerminal(task.desiredState) || isTerminal(task.status.state));
}

/** True for a task that will start soon, or whose successor may be on its way. */
function keepsPlace({ jobIteration, desiredState, status }: ContainerTask, now: number): boolean {
  if (jobIteration !== undefined || desiredState === 'remove') {
    return false;
  }
  return isTerminal(status.state)
    ? now < status.timestamp + SUCCESSOR_MS
    : taskStateRank(status.state) < taskStateRank('starting');
}

function reasonOf(mine: Writer, first: First): string {
  const label = `set the label ${SHARED_WRITES_LABEL}=true`;
  const fact = `${first.target} is the database of ${first.name}, and this container would be a second server for it`;
  return `${fact}. ${wayOut(mine, first)}. If it is no second server, mount the data read-only or ${label}`;
}

function wayOut(mine: Writer, first: First): string {
  const { name, task } = first;
  if (task === undefined) {
    return `Stop the first with \`skein stop ${name}\``;
  }
  if (task.jobIteration !== undefined || task.slot === 0) {
    return `Remove the first with \`skein service rm ${name}\``;
  }
  return isReplicaOf(mine, first)
    ? `Keep one replica with \`skein service scale ${name}=1\``
    : `Stop the first with \`skein service scale ${name}=0\``;
}

async function remembered<T>(
  results: Map<string, T>,
  path: string,
  read: (path: string) => Promise<T>,
): Promise<T> {
  const result = results.has(path) ? (results.get(path) as T) : await read(path);
  results.set(path, result);
  return result;
}
