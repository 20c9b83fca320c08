// Original file: proto/control.proto

import type { Task as _skein_v1_Task, Task__Output as _skein_v1_Task__Output } from '../../skein/v1/Task.ts';
import type { Long } from '@grpc/proto-loader';

export interface ListedTask {
  'family'?: (number | string | Long);
  'whole'?: (_skein_v1_Task | null);
  'sibling'?: (_skein_v1_Task | null);
}

export interface ListedTask__Output {
  'family': (number);
  'whole': (_skein_v1_Task__Output | null);
  'sibling': (_skein_v1_Task__Output | null);
}
