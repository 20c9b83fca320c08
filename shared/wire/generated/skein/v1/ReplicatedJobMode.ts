// Original file: proto/specs.proto

import type { Long } from '@grpc/proto-loader';

export interface ReplicatedJobMode {
  'maxConcurrent'?: (number | string | Long);
  'totalCompletions'?: (number | string | Long);
}

export interface ReplicatedJobMode__Output {
  'maxConcurrent': (number);
  'totalCompletions': (number);
}
