// Original file: proto/dispatcher.proto

import type { NodeMark as _skein_v1_NodeMark, NodeMark__Output as _skein_v1_NodeMark__Output } from '../../skein/v1/NodeMark.ts';

export interface NodeMarks {
  'marks'?: (_skein_v1_NodeMark)[];
}

export interface NodeMarks__Output {
  'marks': (_skein_v1_NodeMark__Output)[];
}
