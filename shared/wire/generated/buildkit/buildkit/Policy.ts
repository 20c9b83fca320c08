// Original file: proto/buildkit/buildkit.proto

import type { Nothing as _buildkit_Nothing, Nothing__Output as _buildkit_Nothing__Output } from '../buildkit/Nothing.ts';

export interface Policy {
  'rules'?: (_buildkit_Nothing)[];
}

export interface Policy__Output {
  'rules': (_buildkit_Nothing__Output)[];
}
