// Original file: proto/buildkit/buildkit.proto

import type { Worker as _buildkit_Worker, Worker__Output as _buildkit_Worker__Output } from '../buildkit/Worker.ts';

export interface Workers {
  'workers'?: (_buildkit_Worker)[];
}

export interface Workers__Output {
  'workers': (_buildkit_Worker__Output)[];
}
