// What a client asks of the builder, and what it hears while the build goes on.
import type { IgnoreRules } from '../../shared/file_tree/ignore_rules.ts';
import type { TarEntry } from '../../shared/formats/tar/entry.ts';
import type { PullProgress, RegistryAuth } from '../image/api.ts';
import type { ContainerConfig } from '../plain_container/api.ts';
import type { Variables } from '../dockerfile/words.ts';

export type ContextSource =
  /** A tar archive, compressed or not. */
  | { readonly kind: 'archive'; readonly archive: AsyncIterable<Buffer> }
  /** Of an archive, a Dockerfile or a git repository. */
  | { readonly kind: 'address'; readonly address: string }
  | ClientFolder;

/** What a client wants to look into before it builds. */
export interface RemoteSource {
  readonly kind: 'repository' | 'archive' | 'file';
  readonly address: string;
}

export type NamedContext = ContextSource | { readonly kind: 'image'; readonly name: string };

/** A folder whose files the client sends on demand. */
export interface ClientFolder {
  readonly kind: 'folder';
  /** The same in the next build of this folder. */
  readonly key: string;
  transfer<T>(options: TransferOptions, work: (transfer: FolderTransfer) => Promise<T>): Promise<T>;
}

export interface TransferOptions {
  /** Patterns. The client adds what their links lead to. Empty: all files. */
  readonly paths: readonly string[];
  readonly ignored: IgnoreRules;
  readonly signal: AbortSignal;
  readonly onProgress?: (bytes: number) => void;
}

/** `list` comes first, and once. Archives follow one at a time, and only one may have the data of a file. */
export interface FolderTransfer {
  /** Each path comes once, after its directory, and has no `.` or `..`. */
  list(visit: (file: ListedFile) => void): Promise<void>;
  /** These files as a tar archive. */
  archive(files: readonly ListedFile[]): AsyncIterable<Buffer>;
}

export interface ListedFile {
  readonly id: number;
  readonly entry: TarEntry;
}

export interface ResultFiles {
  /** A directory that nobody changes meanwhile. */
  readonly root: string;
  readonly archive: () => AsyncIterable<Buffer>;
  readonly onProgress: (bytes: number) => void;
  readonly signal: AbortSignal;
}

export type BuildOutput =
  | { readonly kind: 'image'; readonly names: readonly string[] }
  | { readonly kind: 'files'; readonly title: string; readonly send: (files: ResultFiles) => Promise<void> };

/** Keeps the builds of a client with few rights apart from all others. Each check throws if the client may not do that. */
export interface BuildFence {
  /** Only builds of the same space share steps and cache mounts. */
  readonly space: string;
  /** An image in FROM or `--from`. */
  checkBase(name: string): Promise<void>;
  checkPull(name: string, platform: string): Promise<void>;
  checkNetwork(name: string): void;
  checkDownload(): void;
}

export interface BuildRequest {
  readonly fence?: BuildFence;
  readonly context: ContextSource;
  /** They replace the stages and images of their names. */
  readonly contexts: ReadonlyMap<string, NamedContext>;
  /** Path in `dockerfileFolder`, or else in the context. */
  readonly dockerfile: string;
  readonly dockerfileFolder?: ClientFolder;
  /** False for clients of the classic builder, to which `# syntax=` is a comment. */
  readonly checksFrontend: boolean;
  /** The classic output has what steps write to standard error in red, as dockerd's. */
  readonly marksErrors?: boolean;
  /** Without any, the result stays in the cache alone. */
  readonly outputs: readonly BuildOutput[];
  readonly buildArgs: Variables;
  readonly labels: Readonly<Record<string, string>>;
  /** Empty: the last stage. */
  readonly target: string;
  /** Whether the stage of this name may use what earlier builds left. */
  readonly isCached: (stage: string) => boolean;
  /** Asks registries for newer base images. */
  readonly pulls: boolean;
  /** Network and limits of each RUN. The step adds its image, command and mounts. */
  readonly container: ContainerConfig;
  /** Undefined for what the client does not have. */
  readonly secret: (id: string) => Promise<Uint8Array | undefined>;
  readonly hasAgent: (id: string) => Promise<boolean>;
  readonly authFor: (image: string) => Promise<RegistryAuth | undefined>;
}

/** For clients that show all steps side by side, as buildx does. */
export type StepEvent = { readonly step: number } & (
  | { readonly kind: 'begun'; readonly title: string }
  | { readonly kind: 'printed'; readonly text: string }
  | { readonly kind: 'counted'; readonly what: string; readonly bytes: number; readonly totalBytes: number }
  | {
      readonly kind: 'ended';
      readonly isCached: boolean;
      readonly error?: string;
      readonly isCancelled?: boolean;
    }
);

/** What a build has read. `BuildSourcesJson` explains the fields. */
export interface Sources {
  readonly digest: string;
  readonly images: readonly { readonly id: string; readonly digest: string; readonly isPulled: boolean }[];
}

export type BuildEvent =
  | StepEvent
  | { readonly kind: 'built'; readonly imageId: string; readonly sources: Sources }
  /** As Docker's classic builder prints it. */
  | { readonly kind: 'output'; readonly text: string }
  | { readonly kind: 'pull'; readonly progress: PullProgress }
  /** The steps that are at work now, one for each stage. */
  | { readonly kind: 'running'; readonly steps: readonly string[] }
  /** A step has called an SSH agent. The client connects with the ticket. */
  | { readonly kind: 'agent'; readonly agent: string; readonly ticket: string };

export type Tell = (event: BuildEvent) => void;

/** A cached step, a directory of `RUN --mount=type=cache`, or the copy of a client's folder. */
export interface CacheUsage {
  readonly kind: 'step' | 'mount' | 'folder';
  readonly id: string;
  readonly sizeBytes: number;
  /** Epoch ms. */
  readonly createdAt: number;
  readonly usedAt: number;
  readonly isInUse: boolean;
}
