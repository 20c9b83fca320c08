// Original file: proto/buildkit/buildkit.proto

import type { Graph as _buildkit_Graph, Graph__Output as _buildkit_Graph__Output } from '../buildkit/Graph.ts';

export interface FrontendRequest {
  'graph'?: (_buildkit_Graph | null);
  'frontend'?: (string);
  'options'?: ({[key: string]: string});
  'inputs'?: ({[key: string]: _buildkit_Graph});
}

export interface FrontendRequest__Output {
  'graph': (_buildkit_Graph__Output | null);
  'frontend': (string);
  'options': ({[key: string]: string});
  'inputs': ({[key: string]: _buildkit_Graph__Output});
}
