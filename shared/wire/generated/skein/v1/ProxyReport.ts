// Original file: proto/dispatcher.proto

import type { NodeProxy as _skein_v1_NodeProxy, NodeProxy__Output as _skein_v1_NodeProxy__Output } from '../../skein/v1/NodeProxy.ts';

export interface ProxyReport {
  'proxy'?: (_skein_v1_NodeProxy | null);
  'tokens'?: (string)[];
  '_proxy'?: "proxy";
}

export interface ProxyReport__Output {
  'proxy'?: (_skein_v1_NodeProxy__Output | null);
  'tokens': (string)[];
  '_proxy'?: "proxy";
}
