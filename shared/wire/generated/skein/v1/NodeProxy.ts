// Original file: proto/objects.proto

import type { ClosedPort as _skein_v1_ClosedPort, ClosedPort__Output as _skein_v1_ClosedPort__Output } from '../../skein/v1/ClosedPort.ts';

export interface NodeProxy {
  'problem'?: (string);
  'thumbprint'?: (string);
  'closedPorts'?: (_skein_v1_ClosedPort)[];
}

export interface NodeProxy__Output {
  'problem': (string);
  'thumbprint': (string);
  'closedPorts': (_skein_v1_ClosedPort__Output)[];
}
