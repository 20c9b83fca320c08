// Original file: proto/data.proto

import type { Long } from '@grpc/proto-loader';

export interface MoveProgress {
  'bytes'?: (number | string | Long);
  'totalBytes'?: (number | string | Long);
  'elapsedMs'?: (number | string | Long);
}

export interface MoveProgress__Output {
  'bytes': (number);
  'totalBytes': (number);
  'elapsedMs': (number);
}
