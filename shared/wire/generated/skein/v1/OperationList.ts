// Original file: proto/operations.proto

import type { OperationView as _skein_v1_OperationView, OperationView__Output as _skein_v1_OperationView__Output } from '../../skein/v1/OperationView.ts';

export interface OperationList {
  'operations'?: (_skein_v1_OperationView)[];
}

export interface OperationList__Output {
  'operations': (_skein_v1_OperationView__Output)[];
}
