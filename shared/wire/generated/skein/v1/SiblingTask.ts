// Original file: proto/objects.proto

import type { Task as _skein_v1_Task, Task__Output as _skein_v1_Task__Output } from '../../skein/v1/Task.ts';

export interface SiblingTask {
  'like'?: (string);
  'own'?: (_skein_v1_Task | null);
}

export interface SiblingTask__Output {
  'like': (string);
  'own': (_skein_v1_Task__Output | null);
}
