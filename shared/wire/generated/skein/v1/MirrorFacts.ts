// Original file: proto/mirrors.proto

import type { MirrorState as _skein_v1_MirrorState, MirrorState__Output as _skein_v1_MirrorState__Output } from '../../skein/v1/MirrorState.ts';
import type { Long } from '@grpc/proto-loader';

export interface MirrorFacts {
  'id'?: (string);
  'state'?: (_skein_v1_MirrorState);
  'sizeBytes'?: (number | string | Long);
  'leftBytes'?: (number | string | Long);
  'isLabelled'?: (boolean);
  'behindSinceUs'?: (number | string | Long);
  '_behindSinceUs'?: "behindSinceUs";
}

export interface MirrorFacts__Output {
  'id': (string);
  'state': (_skein_v1_MirrorState__Output);
  'sizeBytes': (number);
  'leftBytes': (number);
  'isLabelled': (boolean);
  'behindSinceUs'?: (number);
  '_behindSinceUs'?: "behindSinceUs";
}
