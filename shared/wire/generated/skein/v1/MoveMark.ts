// Original file: proto/move_steps.proto

import type { Long } from '@grpc/proto-loader';

export interface MoveMark {
  'time'?: (number | string | Long);
}

export interface MoveMark__Output {
  'time': (number);
}
