// Original file: proto/dispatcher.proto

import type { Long } from '@grpc/proto-loader';

export interface Registered {
  'sessionId'?: (string);
  'heartbeatPeriodNs'?: (number | string | Long);
  'takesVolumes'?: (boolean);
  'seenAddress'?: (string);
}

export interface Registered__Output {
  'sessionId': (string);
  'heartbeatPeriodNs': (number);
  'takesVolumes': (boolean);
  'seenAddress': (string);
}
