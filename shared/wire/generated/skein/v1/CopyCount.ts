// Original file: proto/objects.proto

import type { DataMark as _skein_v1_DataMark, DataMark__Output as _skein_v1_DataMark__Output } from '../../skein/v1/DataMark.ts';
import type { Long } from '@grpc/proto-loader';

export interface CopyCount {
  'name'?: (string);
  'mark'?: (_skein_v1_DataMark | null);
  'count'?: (number | string | Long);
}

export interface CopyCount__Output {
  'name': (string);
  'mark': (_skein_v1_DataMark__Output | null);
  'count': (number);
}
