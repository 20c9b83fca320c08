// Original file: proto/buildkit/buildkit.proto

import type { Reference as _buildkit_Reference, Reference__Output as _buildkit_Reference__Output } from '../buildkit/Reference.ts';

export interface Result {
  'reference'?: (_buildkit_Reference | null);
}

export interface Result__Output {
  'reference': (_buildkit_Reference__Output | null);
}
