// The messages between skeind and the helper process for the files of one container (file_process.ts). Paths in a container are
// strings with one character for each byte.
import type { SentError } from '../image/layers/unpack_messages.ts';
import type { HostMount } from '../runtime/api.ts';
import type { ProcessIdentity } from '../runtime/host/process_identity.ts';

/** Descriptors of the helper besides its standard streams: the requests and the answers, as lines of JSON. */
export const REQUEST_FD = 3;
export const ANSWER_FD = 4;

/** Where the files are. */
export type FilePlace =
  /** As the container sees them, with all that is mounted there. */
  | { readonly kind: 'running'; readonly process: ProcessIdentity }
  | StoppedPlace
  /** A directory of this host. With `process` it is the root of that container, under its ids. */
  | { readonly kind: 'directory'; readonly path: string; readonly process?: ProcessIdentity };

/** The helper mounts the container's root for itself. */
export interface StoppedPlace {
  readonly kind: 'stopped';
  /** Directory for the mount point. */
  readonly staging: string;
  readonly lowerDirs: readonly string[];
  readonly writable: string;
  readonly mounts: readonly Pick<HostMount, 'source' | 'target' | 'readOnly' | 'recursive'>[];
  readonly readOnly: boolean;
}

export type FileTask =
  | { readonly kind: 'stat'; readonly path: string }
  /** Packs a file or directory. */
  | { readonly kind: 'read'; readonly path: string }
  /** Unpacks the archive on standard input. */
  | {
      readonly kind: 'write';
      readonly path: string;
      readonly keepsKinds: boolean;
      /** Who gets the files. Absent: the owners in the archive. */
      readonly user?: string;
    }
  /** Packs the whole root. */
  | { readonly kind: 'export' }
  /** Lists what the container changed, as lines of JSON. */
  | { readonly kind: 'changes'; readonly lowerDirs: readonly string[] }
  /** Packs what the container changed as a layer of an image. */
  | { readonly kind: 'layer'; readonly lowerDirs: readonly string[] }
  /** Keeps the root mounted until standard input ends. */
  | { readonly kind: 'hold' };

export interface FileRequest {
  readonly parent: number;
  /** The container's name, for messages. */
  readonly container: string;
  readonly place: FilePlace;
  readonly task: FileTask;
}

/** After such a request the helper is as new, and takes another one. `docker cp` begins with one or two of them. */
export function leavesNoTrace({ place, task }: Pick<FileRequest, 'place' | 'task'>): boolean {
  return task.kind === 'stat' && place.kind === 'running';
}

export interface FileStat {
  /** The last component of the path. */
  readonly name: string;
  readonly sizeBytes: number;
  /** As in stat(2), with the type. */
  readonly mode: number;
  readonly modified: { readonly seconds: number; readonly nanoseconds: number };
  /** Of a symbolic link: the path that it leads to in the end. Otherwise empty. */
  readonly linkTarget: string;
}

export type FileAnswer =
  /** The files were found, and the work begins. */
  | { readonly kind: 'ready'; readonly stat?: FileStat; readonly root?: string }
  | { readonly kind: 'done' }
  | { readonly kind: 'failed'; readonly error: SentError };

export interface FileChange {
  readonly path: string;
  readonly kind: 'modified' | 'added' | 'deleted';
}
