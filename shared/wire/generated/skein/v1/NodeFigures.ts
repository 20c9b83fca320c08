// Original file: proto/figures.proto

import type { MachineFigures as _skein_v1_MachineFigures, MachineFigures__Output as _skein_v1_MachineFigures__Output } from '../../skein/v1/MachineFigures.ts';
import type { TaskFigures as _skein_v1_TaskFigures, TaskFigures__Output as _skein_v1_TaskFigures__Output } from '../../skein/v1/TaskFigures.ts';

export interface NodeFigures {
  'nodeId'?: (string);
  'machine'?: (_skein_v1_MachineFigures | null);
  'tasks'?: (_skein_v1_TaskFigures)[];
  'networkProblem'?: (string);
}

export interface NodeFigures__Output {
  'nodeId': (string);
  'machine': (_skein_v1_MachineFigures__Output | null);
  'tasks': (_skein_v1_TaskFigures__Output)[];
  'networkProblem': (string);
}
