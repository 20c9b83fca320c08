// Original file: proto/buildkit/buildkit.proto

import type { Long } from '@grpc/proto-loader';

export interface UsageRequest {
  'filters'?: (string)[];
  'unusedNs'?: (number | string | Long);
}

export interface UsageRequest__Output {
  'filters': (string)[];
  'unusedNs': (number);
}
