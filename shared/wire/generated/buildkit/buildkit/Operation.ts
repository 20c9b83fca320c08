// Original file: proto/buildkit/buildkit.proto

import type { Name as _buildkit_Name, Name__Output as _buildkit_Name__Output } from '../buildkit/Name.ts';
import type { Source as _buildkit_Source, Source__Output as _buildkit_Source__Output } from '../buildkit/Source.ts';
import type { Nothing as _buildkit_Nothing, Nothing__Output as _buildkit_Nothing__Output } from '../buildkit/Nothing.ts';

export interface Operation {
  'inputs'?: (_buildkit_Name)[];
  'source'?: (_buildkit_Source | null);
  'fileActions'?: (_buildkit_Nothing | null);
}

export interface Operation__Output {
  'inputs': (_buildkit_Name__Output)[];
  'source': (_buildkit_Source__Output | null);
  'fileActions': (_buildkit_Nothing__Output | null);
}
