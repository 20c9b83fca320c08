// Original file: proto/alert_records.proto

import type { Long } from '@grpc/proto-loader';

export interface AlertSuspect {
  'id'?: (string);
  'witnesses'?: (string)[];
  'since'?: (number | string | Long);
  'dueAt'?: (number | string | Long);
}

export interface AlertSuspect__Output {
  'id': (string);
  'witnesses': (string)[];
  'since': (number);
  'dueAt': (number);
}
