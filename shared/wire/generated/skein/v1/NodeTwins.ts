// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface NodeTwins {
  'hosts'?: (string)[];
  'seenAtUs'?: (number | string | Long);
}

export interface NodeTwins__Output {
  'hosts': (string)[];
  'seenAtUs': (number);
}
