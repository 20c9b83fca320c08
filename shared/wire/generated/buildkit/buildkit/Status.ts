// Original file: proto/buildkit/buildkit.proto

import type { Step as _buildkit_Step, Step__Output as _buildkit_Step__Output } from '../buildkit/Step.ts';
import type { Count as _buildkit_Count, Count__Output as _buildkit_Count__Output } from '../buildkit/Count.ts';
import type { Output as _buildkit_Output, Output__Output as _buildkit_Output__Output } from '../buildkit/Output.ts';

export interface Status {
  'steps'?: (_buildkit_Step)[];
  'counts'?: (_buildkit_Count)[];
  'outputs'?: (_buildkit_Output)[];
}

export interface Status__Output {
  'steps': (_buildkit_Step__Output)[];
  'counts': (_buildkit_Count__Output)[];
  'outputs': (_buildkit_Output__Output)[];
}
