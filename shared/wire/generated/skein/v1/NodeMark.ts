// Original file: proto/dispatcher.proto

import type { DataMark as _skein_v1_DataMark, DataMark__Output as _skein_v1_DataMark__Output } from '../../skein/v1/DataMark.ts';
import type { MarkState as _skein_v1_MarkState, MarkState__Output as _skein_v1_MarkState__Output } from '../../skein/v1/MarkState.ts';
import type { Long } from '@grpc/proto-loader';

export interface NodeMark {
  'name'?: (string);
  'mark'?: (_skein_v1_DataMark | null);
  'state'?: (_skein_v1_MarkState);
  'count'?: (number | string | Long);
  '_count'?: "count";
}

export interface NodeMark__Output {
  'name': (string);
  'mark': (_skein_v1_DataMark__Output | null);
  'state': (_skein_v1_MarkState__Output);
  'count'?: (number);
  '_count'?: "count";
}
