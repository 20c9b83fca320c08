// What the guard and the watch of databases need to know of their node. The simulator has a node of its own.
import type { Id } from '../../../shared/model/meta.ts';
import type { ContainerTask } from '../../../shared/model/task.ts';
import type { Program } from '../../../shared/server_command.ts';

/** A container that writes folders of this node. */
export interface Writer {
  readonly id: Id;
  /** Of its service, or of the plain container. */
  readonly name: string;
  readonly task: ContainerTask | undefined;
  readonly program: Program;
  /** So many words of the program stand before the arguments of its spec. 0 if that has none. */
  readonly entrypointWords: number;
  /** The kind of server that its command runs. */
  readonly kind: string | undefined;
  readonly folders: readonly WrittenFolder[];
}

export interface WrittenFolder {
  /** On the host. */
  readonly source: string;
  readonly target: string;
  /** The image declares it as a `VOLUME`, or the container writes no other. So a new server puts its files here. */
  readonly isForData: boolean;
  /** A label allows a second server. */
  readonly isShared: boolean;
  /** A label says that the data may be lost. */
  readonly isCache: boolean;
}

export interface FolderContent {
  /** By the kind of server, the path of its own file. */
  readonly files: ReadonlyMap<string, string>;
  /** It has at most folders. */
  readonly isEmpty: boolean;
}

export interface FolderIdentity {
  /** Without links. */
  readonly path: string;
  /** Equal for two mounts of one folder. */
  readonly inode: string;
}

/** A service has run a server beside that server's own file. */
export interface Sighting {
  readonly kind: string;
  readonly file: string;
  readonly service: string;
  readonly program: Program;
}

export interface NodeContainer {
  readonly id: Id;
  readonly phase: 'created' | 'running' | 'exited';
  readonly startedAt: number;
}

export interface NodeSight {
  containers(): readonly NodeContainer[];
  /** Undefined if the container writes no folder. */
  writerOf(id: Id): Writer | undefined;
  /** The kinds of servers among its processes. */
  serversIn(id: Id): Promise<ReadonlySet<string>>;
  contentOf(folder: string): Promise<FolderContent>;
  /** Undefined for anything but a folder. */
  identify(folder: string): Promise<FolderIdentity | undefined>;
  exists(file: string): Promise<boolean>;
}

/** By the path of the folder on the host. They outlast skeind. */
export interface Sightings {
  all(): Promise<ReadonlyMap<string, Sighting>>;
  put(folder: string, sighting: Sighting | undefined): Promise<void>;
}
