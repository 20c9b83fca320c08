// Original file: proto/buildkit/buildkit.proto

import type { Graph as _buildkit_Graph, Graph__Output as _buildkit_Graph__Output } from '../buildkit/Graph.ts';

export interface Reference {
  'id'?: (string);
  'graph'?: (_buildkit_Graph | null);
}

export interface Reference__Output {
  'id': (string);
  'graph': (_buildkit_Graph__Output | null);
}
