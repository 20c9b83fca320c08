// Original file: proto/buildkit/buildkit.proto

import type { Capability as _buildkit_Capability, Capability__Output as _buildkit_Capability__Output } from '../buildkit/Capability.ts';

export interface Capabilities {
  'ofGateway'?: (_buildkit_Capability)[];
  'ofSolver'?: (_buildkit_Capability)[];
}

export interface Capabilities__Output {
  'ofGateway': (_buildkit_Capability__Output)[];
  'ofSolver': (_buildkit_Capability__Output)[];
}
