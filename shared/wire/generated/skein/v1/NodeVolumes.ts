// Original file: proto/dispatcher.proto

import type { NodeVolume as _skein_v1_NodeVolume, NodeVolume__Output as _skein_v1_NodeVolume__Output } from '../../skein/v1/NodeVolume.ts';
import type { NodeMarks as _skein_v1_NodeMarks, NodeMarks__Output as _skein_v1_NodeMarks__Output } from '../../skein/v1/NodeMarks.ts';

export interface NodeVolumes {
  'volumes'?: (_skein_v1_NodeVolume)[];
  'removed'?: (string)[];
  'marks'?: (_skein_v1_NodeMarks | null);
  '_marks'?: "marks";
}

export interface NodeVolumes__Output {
  'volumes': (_skein_v1_NodeVolume__Output)[];
  'removed': (string)[];
  'marks'?: (_skein_v1_NodeMarks__Output | null);
  '_marks'?: "marks";
}
