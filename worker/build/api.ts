// What a client asks of the builder, and what it hears while the build goes on.
import type { Readable } from 'node:stream';
import type { PullProgress, RegistryAuth } from '../image/api.ts';
import type { ContainerConfig } from '../plain_container/api.ts';
import type { Variables } from '../dockerfile/words.ts';

export interface BuildRequest {
  /** A tar archive, compressed or not. Or the address of one, of a Dockerfile or of a git repository. */
  readonly context: Readable | string;
  /** Path in the context. */
  readonly dockerfile: string;
  readonly names: readonly string[];
  readonly buildArgs: Variables;
  readonly labels: Readonly<Record<string, string>>;
  /** Empty: the last stage. */
  readonly target: string;
  readonly isCached: boolean;
  /** Asks registries for newer base images. */
  readonly pulls: boolean;
  /** Network and limits of each RUN. The step adds its image, command and mounts. */
  readonly container: ContainerConfig;
  readonly secrets: ReadonlyMap<string, Uint8Array>;
  /** Ids of the SSH agents that the client offers. */
  readonly agents: readonly string[];
  readonly authFor: (image: string) => RegistryAuth | undefined;
}

export type BuildEvent =
  /** As Docker's classic builder prints it. */
  | { readonly kind: 'output'; readonly text: string }
  | { readonly kind: 'pull'; readonly progress: PullProgress }
  /** The steps that are at work now, one for each stage. */
  | { readonly kind: 'running'; readonly steps: readonly string[] }
  /** A step has called an SSH agent. The client connects with the ticket. */
  | { readonly kind: 'agent'; readonly agent: string; readonly ticket: string };

export type Tell = (event: BuildEvent) => void;

/** A cached step, or a directory of `RUN --mount=type=cache`. */
export interface CacheUsage {
  readonly kind: 'step' | 'mount';
  readonly id: string;
  readonly sizeBytes: number;
  /** Epoch ms. */
  readonly createdAt: number;
  readonly usedAt: number;
  readonly isInUse: boolean;
}
