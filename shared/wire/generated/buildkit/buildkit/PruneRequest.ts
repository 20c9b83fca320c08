// Original file: proto/buildkit/buildkit.proto

import type { Long } from '@grpc/proto-loader';

export interface PruneRequest {
  'filters'?: (string)[];
  'unusedNs'?: (number | string | Long);
  'reservedBytes'?: (number | string | Long);
  'maxUsedBytes'?: (number | string | Long);
  'minFreeBytes'?: (number | string | Long);
}

export interface PruneRequest__Output {
  'filters': (string)[];
  'unusedNs': (number);
  'reservedBytes': (number);
  'maxUsedBytes': (number);
  'minFreeBytes': (number);
}
