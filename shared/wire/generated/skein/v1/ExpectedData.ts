// Original file: proto/objects.proto

import type { DataMark as _skein_v1_DataMark, DataMark__Output as _skein_v1_DataMark__Output } from '../../skein/v1/DataMark.ts';
import type { DataAcceptance as _skein_v1_DataAcceptance, DataAcceptance__Output as _skein_v1_DataAcceptance__Output } from '../../skein/v1/DataAcceptance.ts';

export interface ExpectedData {
  'name'?: (string);
  'mark'?: (_skein_v1_DataMark | null);
  'accepts'?: (_skein_v1_DataAcceptance);
  'awaitsMirror'?: (boolean);
}

export interface ExpectedData__Output {
  'name': (string);
  'mark': (_skein_v1_DataMark__Output | null);
  'accepts': (_skein_v1_DataAcceptance__Output);
  'awaitsMirror': (boolean);
}
