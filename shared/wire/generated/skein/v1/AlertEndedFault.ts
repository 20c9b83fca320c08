// Original file: proto/alert_records.proto

import type { Long } from '@grpc/proto-loader';

export interface AlertEndedFault {
  'id'?: (string);
  'endedAt'?: (number | string | Long);
  'relapses'?: (number);
}

export interface AlertEndedFault__Output {
  'id': (string);
  'endedAt': (number);
  'relapses': (number);
}
