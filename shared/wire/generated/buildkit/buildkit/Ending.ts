// Original file: proto/buildkit/buildkit.proto

import type { Failure as _buildkit_Failure, Failure__Output as _buildkit_Failure__Output } from '../buildkit/Failure.ts';

export interface Ending {
  'failure'?: (_buildkit_Failure | null);
}

export interface Ending__Output {
  'failure': (_buildkit_Failure__Output | null);
}
