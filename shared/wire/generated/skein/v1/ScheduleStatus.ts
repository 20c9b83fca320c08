// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface ScheduleStatus {
  'nextAtUs'?: (number | string | Long);
  'skippedAtUs'?: (number | string | Long);
  'missedAtUs'?: (number | string | Long);
  '_skippedAtUs'?: "skippedAtUs";
  '_missedAtUs'?: "missedAtUs";
}

export interface ScheduleStatus__Output {
  'nextAtUs': (number);
  'skippedAtUs'?: (number);
  'missedAtUs'?: (number);
  '_skippedAtUs'?: "skippedAtUs";
  '_missedAtUs'?: "missedAtUs";
}
