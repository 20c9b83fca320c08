// Original file: proto/mirrors.proto

import type { MirrorState as _skein_v1_MirrorState, MirrorState__Output as _skein_v1_MirrorState__Output } from '../../skein/v1/MirrorState.ts';
import type { Long } from '@grpc/proto-loader';

export interface ListedMirror {
  'id'?: (string);
  'names'?: (string)[];
  'sizeBytes'?: (number | string | Long);
  'port'?: (number);
  'state'?: (_skein_v1_MirrorState);
  'homeId'?: (string);
  'home'?: (string);
  'mirrorId'?: (string);
  'mirror'?: (string);
  'isServing'?: (boolean);
  'leftBytes'?: (number | string | Long);
  'behindSinceUs'?: (number | string | Long);
  'risk'?: (string);
  '_behindSinceUs'?: "behindSinceUs";
}

export interface ListedMirror__Output {
  'id': (string);
  'names': (string)[];
  'sizeBytes': (number);
  'port': (number);
  'state': (_skein_v1_MirrorState__Output);
  'homeId': (string);
  'home': (string);
  'mirrorId': (string);
  'mirror': (string);
  'isServing': (boolean);
  'leftBytes': (number);
  'behindSinceUs'?: (number);
  'risk': (string);
  '_behindSinceUs'?: "behindSinceUs";
}
