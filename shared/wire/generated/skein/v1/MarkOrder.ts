// Original file: proto/dispatcher.proto

import type { MarkAction as _skein_v1_MarkAction, MarkAction__Output as _skein_v1_MarkAction__Output } from '../../skein/v1/MarkAction.ts';
import type { DataMark as _skein_v1_DataMark, DataMark__Output as _skein_v1_DataMark__Output } from '../../skein/v1/DataMark.ts';
import type { Long } from '@grpc/proto-loader';

export interface MarkOrder {
  'action'?: (_skein_v1_MarkAction);
  'name'?: (string);
  'mark'?: (_skein_v1_DataMark | null);
  'count'?: (number | string | Long);
  'chosen'?: (string);
  '_count'?: "count";
  '_chosen'?: "chosen";
}

export interface MarkOrder__Output {
  'action': (_skein_v1_MarkAction__Output);
  'name': (string);
  'mark': (_skein_v1_DataMark__Output | null);
  'count'?: (number);
  'chosen'?: (string);
  '_count'?: "count";
  '_chosen'?: "chosen";
}
