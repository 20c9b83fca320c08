// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface Move {
  'taskId'?: (string);
  'slot'?: (number | string | Long);
  'fromNodeId'?: (string);
  'toNodeId'?: (string);
}

export interface Move__Output {
  'taskId': (string);
  'slot': (number);
  'fromNodeId': (string);
  'toNodeId': (string);
}
