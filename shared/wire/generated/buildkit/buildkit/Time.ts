// Original file: proto/buildkit/buildkit.proto

import type { Long } from '@grpc/proto-loader';

export interface Time {
  'seconds'?: (number | string | Long);
  'nanos'?: (number);
}

export interface Time__Output {
  'seconds': (number);
  'nanos': (number);
}
