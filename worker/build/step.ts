// What the stage gives to each of its steps, and what it gets back.
import type { LocalImage } from '../image/api.ts';
import type { BuildRequest, Tell } from './api.ts';
import type { BuildTools } from './build_tools.ts';
import type { BuildContext } from './context/context.ts';
import type { LayerJob } from './files/job.ts';
import type { StepSpace } from './step_space.ts';

export interface StepTools extends BuildTools {
  readonly request: BuildRequest;
  readonly context: BuildContext;
  readonly space: StepSpace;
  /** The image that the step changes. */
  readonly imageId: string;
  readonly signal: AbortSignal;
  readonly tell: Tell;
  readonly say: (text: string) => void;
  /** The image of an earlier stage, of this node or of a registry. */
  readonly imageFrom: (name: string) => Promise<LocalImage>;
}

export interface Step {
  /** All that decides the result, besides the image before it. The cache knows the step by this. */
  readonly key: unknown;
  /** Absent: the step only changes the config. */
  readonly perform?: () => Promise<Performed>;
}

export interface Performed {
  readonly layer: LayerJob;
  /** A second key, which is only known after the work. */
  readonly key?: unknown;
}

export function shortId(id: string): string {
  return id.replace('sha256:', '').slice(0, 12);
}
