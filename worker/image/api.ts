// The images of this node, as the agent and the API see them.
import type { Readable } from 'node:stream';
import type { ImagePin } from '../../shared/model/image.ts';

export interface RegistryAuth {
  readonly username: string;
  readonly password: string;
  readonly serverAddress: string;
  /** From an earlier login, in place of the password. */
  readonly identityToken?: string;
  /** A token that is sent to the registry unchanged. */
  readonly registryToken?: string;
}

/** The image's run-time defaults (OCI image config, section "config"). */
export interface ImageConfig {
  readonly user: string;
  readonly env: readonly string[];
  readonly entrypoint: readonly string[];
  readonly cmd: readonly string[];
  readonly workingDir: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly exposedPorts: readonly string[];
  readonly volumes: readonly string[];
  readonly stopSignal: string;
  /** Runs commands that are plain text (`SHELL`). Absent: `/bin/sh -c`. */
  readonly shell?: readonly string[];
  /** Instructions for builds that use this image as their base. */
  readonly onBuild?: readonly string[];
  readonly healthcheck?: {
    readonly test: readonly string[];
    readonly intervalMs: number;
    readonly timeoutMs: number;
    readonly startPeriodMs: number;
    /** Pause between probes during the start period. */
    readonly startIntervalMs?: number;
    readonly retries: number;
  };
}

export interface LocalImage {
  /** `sha256:…` of the image config. */
  readonly id: string;
  /** `name:tag` in the familiar form: `busybox:latest`, `10.0.0.5:5000/web:1`. */
  readonly repoTags: readonly string[];
  /** `name@sha256:…` in the familiar form. */
  readonly repoDigests: readonly string[];
  readonly architecture: string;
  readonly os: string;
  readonly variant?: string;
  readonly author?: string;
  readonly comment?: string;
  /** Epoch ms. */
  readonly createdAt: number;
  readonly sizeBytes: number;
  readonly config: ImageConfig;
  /** Digests of the uncompressed layers, base first. */
  readonly diffIds: readonly string[];
}

export interface HistoryStep {
  /** `<missing>` for all but the newest step. */
  readonly id: string;
  readonly createdAt: number;
  readonly createdBy: string;
  readonly sizeBytes: number;
  readonly comment: string;
  readonly tags: readonly string[];
}

export interface PullProgress {
  readonly id: string;
  readonly status: string;
  readonly currentBytes?: number;
  readonly totalBytes?: number;
}

export interface PullOptions {
  readonly auth?: RegistryAuth;
  readonly signal: AbortSignal;
  /** `os/architecture`. Absent: this node's. */
  readonly platform?: string;
  readonly onProgress?: (progress: PullProgress) => void;
}

export interface PushOptions {
  readonly auth?: RegistryAuth;
  readonly signal: AbortSignal;
  /** Sends this node's image alone, also if the others of its index are here. */
  readonly isOnePlatform: boolean;
  readonly onProgress: (progress: PullProgress) => void;
}

/** A manifest or index at a registry. */
export interface Published {
  readonly mediaType: string;
  readonly digest: string;
  readonly sizeBytes: number;
}

export interface PushedImage extends Published {
  /** The index that the image came with, if its other platforms are missing here, so that it could not be pushed. */
  readonly insteadOf?: Published;
}

export interface PulledImage extends LocalImage {
  /** The digest of the reference at its registry: that of the index, if there is one. */
  readonly digest: string;
}

export interface CommitOptions {
  /** Its name. May be empty. */
  readonly reference: string;
  readonly author: string;
  readonly comment: string;
  /** The command that made the layer, for `docker history`. */
  readonly createdBy: string;
  /** Commands before that one which changed only the config, and got no image of their own. */
  readonly earlierSteps?: readonly string[];
  /** The `config` section of the image's config, in its JSON names. Fields that it lacks stay as they are in the other image. */
  readonly config: Readonly<Record<string, unknown>>;
  /** Dockerfile instructions that change the config. */
  readonly changes: readonly string[];
  readonly signal: AbortSignal;
}

export interface LoadOptions {
  readonly signal: AbortSignal;
  /** Gets each name in the archive. If it throws, nothing is loaded. */
  readonly checkName?: (name: string) => Promise<void>;
}

/** References may have any of Docker's forms: `web`, `docker.io/library/web:latest`, an id or a short id. */
export interface ImageStore {
  /** Finds an image by id, id prefix, `name[:tag]` or `name@digest`. Undefined if it is not on this node. */
  find(reference: string): LocalImage | undefined;
  list(): readonly LocalImage[];
  pull(reference: string, options: PullOptions): Promise<PulledImage>;
  /**
   * Checks credentials at their registry.
   * @returns an identity token that can replace the password. Empty if the registry has no such tokens.
   * @throws SkeinError `login-failed`, `registry-unreachable`
   */
  login(credentials: RegistryAuth, signal: AbortSignal): Promise<string>;
  /** Sends an image to the registry in its name. @throws SkeinError `image-not-found`, `registry-denied` … */
  push(reference: string, options: PushOptions): Promise<PushedImage>;
  /** Finds repositories by a part of their name, which may begin with a registry. */
  search(
    term: string,
    options: { readonly limit: number; readonly auth?: RegistryAuth; readonly signal: AbortSignal },
  ): Promise<readonly FoundRepository[]>;
  /** The tags of a repository at its registry. */
  remoteTags(
    repository: string,
    options: { readonly auth?: RegistryAuth; readonly signal: AbortSignal },
  ): Promise<readonly string[]>;
  /**
   * Asks the registry for the digest and platforms of a reference, without a pull (`GET /distribution`).
   * @throws SkeinError `image-not-found`, also for the tag of an image that was made on this node
   */
  resolve(
    reference: string,
    options: { readonly auth?: RegistryAuth; readonly signal: AbortSignal },
  ): Promise<{
    readonly digest: string;
    readonly mediaType: string;
    readonly sizeBytes: number;
    readonly platforms: readonly Platform[];
  }>;
  /** Asks the registry for the paths that an image declares as volumes, without a pull. */
  volumesAtRegistry(
    reference: string,
    options: { readonly auth?: RegistryAuth; readonly signal: AbortSignal },
  ): Promise<readonly string[]>;
  /**
   * Keeps the image for a task or container, also over restarts.
   * @returns the directories of its layers for overlayfs, top first
   */
  hold(imageId: string, holder: string): Promise<{ readonly lowerDirs: readonly string[] }>;
  release(holder: string): Promise<void>;
  /** The image that a container or task holds, even if it has no name any more. */
  heldBy(holder: string): LocalImage | undefined;
  /** Releases all other holders, after a restart. @param concerns limits this to some holders. Absent: all. */
  retainHolders(holders: ReadonlySet<string>, concerns?: (holder: string) => boolean): Promise<void>;
  /** Loads an archive of `docker save` or an OCI layout, compressed or not. */
  load(archive: Readable, options: LoadOptions): Promise<readonly LocalImage[]>;
  /** Writes an archive. A repository without a tag means all its tags. @throws SkeinError `image-not-found` */
  save(references: readonly string[]): Readable;
  /** Makes an image of one layer from a root file system. */
  import(
    rootfs: Readable,
    options: {
      readonly reference: string;
      readonly changes: readonly string[];
      readonly message: string;
      readonly platform?: string;
      readonly signal: AbortSignal;
    },
  ): Promise<LocalImage>;
  /** Makes an image of another one, with a layer on top. @param layer an uncompressed tar. Undefined: only the config changes */
  commit(
    imageId: string,
    layer: AsyncIterable<Buffer> | undefined,
    options: CommitOptions,
  ): Promise<LocalImage>;
  /** Ids of the images without a name that only the cache of builds holds, and their holders. */
  cachedSteps(): ReadonlyMap<string, readonly string[]>;
  /** An image without layers and config, to build on (`FROM scratch`). */
  scratch(signal: AbortSignal): Promise<LocalImage>;
  tag(source: string, target: string): Promise<void>;
  /**
   * Removes a name, or by id the whole image. An image without names is deleted once no container needs it.
   * @throws SkeinError `image-not-found`, `image-in-use`
   */
  remove(
    reference: string,
    options: {
      readonly force: boolean;
      /** Whether a container or task runs. Then its image cannot be removed by id. */
      readonly isRunning: (holder: string) => boolean;
    },
  ): Promise<{ readonly untagged: readonly string[]; readonly deleted: readonly string[] }>;
  /** Removes the chosen images that no container or task needs. */
  prune(isChosen: (image: LocalImage) => boolean): Promise<{
    readonly untagged: readonly string[];
    readonly deleted: readonly string[];
    readonly reclaimedBytes: number;
  }>;
  /** Newest step first. */
  history(reference: string): Promise<readonly HistoryStep[]>;
}

export interface EnsureOptions {
  readonly auth?: RegistryAuth;
  readonly pin?: ImagePin;
  readonly signal: AbortSignal;
  /** Says now and then how far an image from another node has come. */
  readonly onProgress?: (text: string) => void;
  /** Called again and again while the image's layers arrive. Never called for an image that nobody has. */
  readonly onTransfer?: () => void;
}

/** The images of tasks. */
export interface AgentImages extends Pick<ImageStore, 'hold' | 'release' | 'heldBy' | 'retainHolders'> {
  /** Returns the image. Gets it first if it is not on this node. @throws SkeinError `image-not-found`, `registry-unreachable` … */
  ensure(reference: string, options: EnsureOptions): Promise<LocalImage>;
}

export interface FoundRepository {
  readonly name: string;
  readonly description: string;
  readonly stars: number;
  readonly isOfficial: boolean;
}

export interface Platform {
  readonly os: string;
  readonly architecture: string;
  /** E.g. `v7` for arm. Absent for the usual variant. */
  readonly variant?: string;
}
