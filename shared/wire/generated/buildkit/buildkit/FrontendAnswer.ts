// Original file: proto/buildkit/buildkit.proto

import type { Result as _buildkit_Result, Result__Output as _buildkit_Result__Output } from '../buildkit/Result.ts';

export interface FrontendAnswer {
  'result'?: (_buildkit_Result | null);
}

export interface FrontendAnswer__Output {
  'result': (_buildkit_Result__Output | null);
}
