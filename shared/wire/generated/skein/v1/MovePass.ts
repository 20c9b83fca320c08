// Original file: proto/move_steps.proto

import type { Long } from '@grpc/proto-loader';

export interface MovePass {
  'round'?: (number);
  'names'?: (string)[];
  'name'?: (string);
  'since'?: (number | string | Long);
  'isFinal'?: (boolean);
  'isReceipt'?: (boolean);
  '_isReceipt'?: "isReceipt";
}

export interface MovePass__Output {
  'round': (number);
  'names': (string)[];
  'name': (string);
  'since': (number);
  'isFinal': (boolean);
  'isReceipt'?: (boolean);
  '_isReceipt'?: "isReceipt";
}
