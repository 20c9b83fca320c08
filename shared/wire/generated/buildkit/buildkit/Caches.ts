// Original file: proto/buildkit/buildkit.proto

import type { Exporter as _buildkit_Exporter, Exporter__Output as _buildkit_Exporter__Output } from '../buildkit/Exporter.ts';

export interface Caches {
  'exports'?: (_buildkit_Exporter)[];
  'imports'?: (_buildkit_Exporter)[];
}

export interface Caches__Output {
  'exports': (_buildkit_Exporter__Output)[];
  'imports': (_buildkit_Exporter__Output)[];
}
