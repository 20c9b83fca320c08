// Original file: proto/backup_steps.proto

import type { DataMark as _skein_v1_DataMark, DataMark__Output as _skein_v1_DataMark__Output } from '../../skein/v1/DataMark.ts';

export interface PartExpectation {
  'name'?: (string);
  'mark'?: (_skein_v1_DataMark | null);
  'accepts'?: (string);
}

export interface PartExpectation__Output {
  'name': (string);
  'mark': (_skein_v1_DataMark__Output | null);
  'accepts': (string);
}
