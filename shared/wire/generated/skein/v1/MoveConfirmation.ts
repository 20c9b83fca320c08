// Original file: proto/move_steps.proto

import type { Long } from '@grpc/proto-loader';

export interface MoveConfirmation {
  'round'?: (number);
  'names'?: (string)[];
  'since'?: (number | string | Long);
}

export interface MoveConfirmation__Output {
  'round': (number);
  'names': (string)[];
  'since': (number);
}
