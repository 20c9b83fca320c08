// Original file: proto/data.proto

import type { DataState as _skein_v1_DataState, DataState__Output as _skein_v1_DataState__Output } from '../../skein/v1/DataState.ts';

export interface DataCopy {
  'name'?: (string);
  'nodeId'?: (string);
  'hostname'?: (string);
  'state'?: (_skein_v1_DataState);
  'absence'?: (string);
  'users'?: (string)[];
  'replicas'?: (string)[];
  'apart'?: (string)[];
  'sharing'?: (string)[];
}

export interface DataCopy__Output {
  'name': (string);
  'nodeId': (string);
  'hostname': (string);
  'state': (_skein_v1_DataState__Output);
  'absence': (string);
  'users': (string)[];
  'replicas': (string)[];
  'apart': (string)[];
  'sharing': (string)[];
}
