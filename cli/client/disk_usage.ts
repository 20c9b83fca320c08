// The answer of `GET /system/df`.
import type { ImageSummary } from './types.ts';

/** What the API answers, as far as the command reads it. */
export interface DiskUsage {
  readonly LayersSize?: number;
  readonly Images?: readonly UsedImage[] | null;
  readonly Containers?: readonly UsedContainer[] | null;
  readonly Volumes?: readonly UsedVolume[] | null;
  readonly BuildCache?: readonly { readonly Size: number; readonly InUse: boolean }[] | null;
}

export type UsedImage = ImageSummary & { readonly SharedSize: number; readonly Containers: number };

export interface UsedContainer {
  readonly Id: string;
  readonly Names: readonly string[];
  readonly Image: string;
  readonly Command: string;
  readonly Created: number;
  readonly State: string;
  readonly Status: string;
  readonly Mounts?: readonly { readonly Type?: string }[];
  readonly SizeRw?: number;
  readonly SizeLog?: number;
}

export interface UsedVolume {
  readonly Name: string;
  readonly UsageData?: { readonly RefCount: number; readonly Size: number } | null;
}
