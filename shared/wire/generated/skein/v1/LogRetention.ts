// Original file: proto/dispatcher.proto

import type { Long } from '@grpc/proto-loader';

export interface LogRetention {
  'maxAgeMs'?: (number | string | Long);
  'maxBytes'?: (number | string | Long);
}

export interface LogRetention__Output {
  'maxAgeMs': (number);
  'maxBytes': (number);
}
