// The messages between skeind and the processes that work on the files of builds. A job is a line of JSON. Its answer is frames:
// one byte for the kind, four for the length, and the bytes.
import type { Owner } from '../../../shared/file_tree/tree_writer.ts';

export const FRAME = { data: 0, done: 1, failed: 2 } as const;
export const FRAME_HEAD_BYTES = 5;

/** Which files a source of COPY means. */
export interface Selection {
  readonly pattern: string;
  /** A pattern below that. Its files keep the folders above them. Absent: all files. */
  readonly only?: string;
  /** Patterns below each folder that `pattern` names, and of the names of single files. */
  readonly excluded?: readonly string[];
}

/** Files in a directory. Links never lead out of it. */
export interface FileSource extends Selection {
  readonly kind: 'files';
  readonly root: string;
  readonly unpacks: boolean;
}

export type CopySource = FileSource | { readonly kind: 'text'; readonly name: string; readonly text: string };

/** Answers with a `Copied` as JSON. */
export interface CopyJob {
  readonly kind: 'copy';
  readonly root: string;
  readonly sources: readonly CopySource[];
  /** With a slash at the end: a directory, which is made also without sources. */
  readonly to: string;
  /** `user:group` by the accounts in the root. Undefined: the owners stay. */
  readonly owner?: string | undefined;
  /** As chmod takes it. */
  readonly mode?: string | undefined;
  readonly needsDigest?: boolean;
  /** Nobody reads the root afterwards, so the answer may be a `TreeJob`. */
  readonly isForLayer?: boolean;
}

export interface Copied {
  /** Of all files, without their times. Empty unless the job needs it. */
  readonly digest: string;
  readonly warnings: readonly string[];
  /** The files were not written. This job packs their layer. */
  readonly layer?: TreeJob;
}

/** Answers with a layer that adds one folder's files to a root. Its paths have one character for each byte. */
export interface TreeJob {
  readonly kind: 'tree';
  readonly source: FileSource;
  readonly from: string;
  readonly root: string;
  /** A directory of the root, without links on its way. */
  readonly to: string;
  readonly owner: Owner | undefined;
  readonly mode: string | undefined;
}

/** Answers with the changes in an upper directory of overlayfs, as a layer. */
export interface LayerJob {
  readonly kind: 'layer';
  readonly upper: string;
  readonly lowerDirs: readonly string[];
  /** What the runtime made to mount something there is left out. Absent: no container has run. */
  readonly mountPoints?: readonly string[];
}

export type FileJob =
  | CopyJob
  | LayerJob
  | TreeJob
  /** Answers with all files of a root. */
  | { readonly kind: 'export'; readonly root: string }
  /** Removes some paths, and unpacks a context. Its files belong to root. */
  | {
      readonly kind: 'unpack';
      readonly archive: string;
      readonly root: string;
      readonly removed: readonly string[];
    }
  /** Answers with a folder as a context. */
  | { readonly kind: 'pack'; readonly root: string; readonly ignored: string };
