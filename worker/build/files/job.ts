// The messages between skeind and the processes that work on the files of builds. A job is a line of JSON. Its answer is frames:
// one byte for the kind, four for the length, and the bytes.

export const FRAME = { data: 0, done: 1, failed: 2 } as const;
export const FRAME_HEAD_BYTES = 5;

export type CopySource =
  /** What a pattern names in a directory. Links never lead out of it. */
  | { readonly kind: 'files'; readonly root: string; readonly pattern: string; readonly unpacks: boolean }
  | { readonly kind: 'text'; readonly name: string; readonly text: string };

/** Answers with a digest of all that it wrote. */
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
}

/** Answers with the changes in an upper directory of overlayfs, as a layer. */
export interface LayerJob {
  readonly kind: 'layer';
  readonly upper: string;
  readonly lowerDirs: readonly string[];
  /** What the runtime made to mount something there is left out. */
  readonly mountPoints: readonly string[];
}

export type FileJob =
  | CopyJob
  | LayerJob
  /** Unpacks a context. Its files belong to root. */
  | { readonly kind: 'unpack'; readonly archive: string; readonly root: string }
  /** Answers with a folder as a context. */
  | { readonly kind: 'pack'; readonly root: string; readonly ignored: string };
