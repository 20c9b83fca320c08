// Original file: proto/buildkit/buildkit.proto

import type { Nothing as _buildkit_Nothing, Nothing__Output as _buildkit_Nothing__Output } from '../buildkit/Nothing.ts';

export interface Graph {
  'operations'?: (Buffer | Uint8Array | string)[];
  'notes'?: ({[key: string]: _buildkit_Nothing});
}

export interface Graph__Output {
  'operations': (Buffer)[];
  'notes': ({[key: string]: _buildkit_Nothing__Output});
}
