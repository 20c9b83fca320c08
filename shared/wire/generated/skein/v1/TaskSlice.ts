// Original file: proto/control.proto

import type { Task as _skein_v1_Task, Task__Output as _skein_v1_Task__Output } from '../../skein/v1/Task.ts';
import type { ListedTask as _skein_v1_ListedTask, ListedTask__Output as _skein_v1_ListedTask__Output } from '../../skein/v1/ListedTask.ts';

export interface TaskSlice {
  'tasks'?: (_skein_v1_Task)[];
  'listed'?: (_skein_v1_ListedTask)[];
}

export interface TaskSlice__Output {
  'tasks': (_skein_v1_Task__Output)[];
  'listed': (_skein_v1_ListedTask__Output)[];
}
