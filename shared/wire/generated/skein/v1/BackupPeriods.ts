// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface BackupPeriods {
  'hourly'?: (number | string | Long);
  'daily'?: (number | string | Long);
  'weekly'?: (number | string | Long);
  'monthly'?: (number | string | Long);
}

export interface BackupPeriods__Output {
  'hourly': (number);
  'daily': (number);
  'weekly': (number);
  'monthly': (number);
}
