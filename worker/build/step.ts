// What the stage gives to each of its steps, and what it gets back.
import { once } from '../../shared/once.ts';
import type { LocalImage } from '../image/api.ts';
import type { BuildRequest, Tell } from './api.ts';
import type { BuildSources } from './build_sources.ts';
import type { BuildTools } from './build_tools.ts';
import type { Context, ContextFiles } from './context/context.ts';
import type { LayerJob, TreeJob } from './files/job.ts';
import type { StepCache } from './step_cache.ts';
import type { StepSpace } from './step_space.ts';

export interface StepTools extends BuildTools {
  readonly request: BuildRequest;
  readonly cache: StepCache;
  readonly sources: BuildSources;
  readonly space: StepSpace;
  /** The image that the step changes. */
  readonly imageId: string;
  readonly signal: AbortSignal;
  readonly tell: Tell;
  /** For the output of the classic builder alone. */
  readonly say: (text: string) => void;
  /** For every client. */
  readonly print: (text: string, isError?: boolean) => void;
  /** What `--from` names: an earlier stage, a named context or an image. Without a name: the main context. */
  readonly sourceOf: (from: string | undefined) => Promise<Context | LocalImage>;
}

export interface Step {
  /** All that decides the result, besides the image before it. The cache knows the step by this. */
  readonly key: unknown;
  /** Absent: the step only changes the config. */
  readonly perform?: () => Promise<Performed>;
}

export interface Performed {
  readonly layer: LayerJob | TreeJob;
  /** A second key, which is only known after the work. */
  readonly key?: unknown;
}

export function shortId(id: string): string {
  return id.replace('sha256:', '').slice(0, 12);
}

/** The files that a step reads. Those of an image are known by its id. */
export async function filesFrom(
  from: string | undefined,
  patterns: readonly string[],
  { sourceOf, sources, space }: StepTools,
): Promise<ContextFiles & { readonly isImage: boolean }> {
  const source = await sourceOf(from);
  if ('id' in source) {
    return { isImage: true, digestOf: () => source.id, files: once(() => space.filesOf(source.id)) };
  }
  const selected = await source.select(patterns);
  return {
    isImage: false,
    digestOf(selection) {
      const digest = selected.digestOf(selection);
      sources.note(from, selection, digest);
      return digest;
    },
    files: () => selected.files(),
  };
}
