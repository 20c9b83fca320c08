// Original file: proto/data.proto

import type { DataState as _skein_v1_DataState, DataState__Output as _skein_v1_DataState__Output } from '../../skein/v1/DataState.ts';
import type { Way as _skein_v1_Way, Way__Output as _skein_v1_Way__Output } from '../../skein/v1/Way.ts';
import type { MirrorFacts as _skein_v1_MirrorFacts, MirrorFacts__Output as _skein_v1_MirrorFacts__Output } from '../../skein/v1/MirrorFacts.ts';
import type { Abandonment as _skein_v1_Abandonment, Abandonment__Output as _skein_v1_Abandonment__Output } from '../../skein/v1/Abandonment.ts';
import type { Long } from '@grpc/proto-loader';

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
  'ways'?: (_skein_v1_Way)[];
  'outlivesNode'?: (boolean);
  'beganAtUs'?: (number | string | Long);
  'mirror'?: (_skein_v1_MirrorFacts | null);
  'unmetLabel'?: (string);
  'abandonment'?: (_skein_v1_Abandonment | null);
  '_beganAtUs'?: "beganAtUs";
  '_mirror'?: "mirror";
  '_unmetLabel'?: "unmetLabel";
  '_abandonment'?: "abandonment";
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
  'ways': (_skein_v1_Way__Output)[];
  'outlivesNode': (boolean);
  'beganAtUs'?: (number);
  'mirror'?: (_skein_v1_MirrorFacts__Output | null);
  'unmetLabel'?: (string);
  'abandonment'?: (_skein_v1_Abandonment__Output | null);
  '_beganAtUs'?: "beganAtUs";
  '_mirror'?: "mirror";
  '_unmetLabel'?: "unmetLabel";
  '_abandonment'?: "abandonment";
}
