// Original file: proto/control.proto

import type { Long } from '@grpc/proto-loader';

export interface DrainNodeRequest {
  'ref'?: (string);
  'withinNs'?: (number | string | Long);
}

export interface DrainNodeRequest__Output {
  'ref': (string);
  'withinNs': (number);
}
