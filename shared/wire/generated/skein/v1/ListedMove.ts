// Original file: proto/data.proto

import type { DataMove as _skein_v1_DataMove, DataMove__Output as _skein_v1_DataMove__Output } from '../../skein/v1/DataMove.ts';
import type { MoveProgress as _skein_v1_MoveProgress, MoveProgress__Output as _skein_v1_MoveProgress__Output } from '../../skein/v1/MoveProgress.ts';

export interface ListedMove {
  'id'?: (string);
  'move'?: (_skein_v1_DataMove | null);
  'progress'?: (_skein_v1_MoveProgress | null);
  'starting'?: (string)[];
  'waitsFor'?: (string);
  '_progress'?: "progress";
}

export interface ListedMove__Output {
  'id': (string);
  'move': (_skein_v1_DataMove__Output | null);
  'progress'?: (_skein_v1_MoveProgress__Output | null);
  'starting': (string)[];
  'waitsFor': (string);
  '_progress'?: "progress";
}
