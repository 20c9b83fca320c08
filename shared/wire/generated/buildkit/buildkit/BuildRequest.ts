// Original file: proto/buildkit/buildkit.proto

import type { Graph as _buildkit_Graph, Graph__Output as _buildkit_Graph__Output } from '../buildkit/Graph.ts';
import type { Caches as _buildkit_Caches, Caches__Output as _buildkit_Caches__Output } from '../buildkit/Caches.ts';
import type { Policy as _buildkit_Policy, Policy__Output as _buildkit_Policy__Output } from '../buildkit/Policy.ts';
import type { Exporter as _buildkit_Exporter, Exporter__Output as _buildkit_Exporter__Output } from '../buildkit/Exporter.ts';

export interface BuildRequest {
  'ref'?: (string);
  'graph'?: (_buildkit_Graph | null);
  'oldExporter'?: (string);
  'oldExporterOptions'?: ({[key: string]: string});
  'session'?: (string);
  'frontend'?: (string);
  'options'?: ({[key: string]: string});
  'caches'?: (_buildkit_Caches | null);
  'policy'?: (_buildkit_Policy | null);
  'exporters'?: (_buildkit_Exporter)[];
  'policySession'?: (string);
}

export interface BuildRequest__Output {
  'ref': (string);
  'graph': (_buildkit_Graph__Output | null);
  'oldExporter': (string);
  'oldExporterOptions': ({[key: string]: string});
  'session': (string);
  'frontend': (string);
  'options': ({[key: string]: string});
  'caches': (_buildkit_Caches__Output | null);
  'policy': (_buildkit_Policy__Output | null);
  'exporters': (_buildkit_Exporter__Output)[];
  'policySession': (string);
}
