// Original file: proto/dispatcher.proto

import type { Long } from '@grpc/proto-loader';

export interface HeartbeatAnswer {
  'heartbeatPeriodNs'?: (number | string | Long);
  'unanswered'?: (number);
}

export interface HeartbeatAnswer__Output {
  'heartbeatPeriodNs': (number);
  'unanswered': (number);
}
