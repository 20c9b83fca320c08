// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface BackupOutcome {
  'goodAtUs'?: (number | string | Long);
  'oldAtUs'?: (number | string | Long);
  'error'?: (string);
}

export interface BackupOutcome__Output {
  'goodAtUs': (number);
  'oldAtUs': (number);
  'error': (string);
}
