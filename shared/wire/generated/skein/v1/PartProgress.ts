// Original file: proto/operations.proto

import type { PartState as _skein_v1_PartState, PartState__Output as _skein_v1_PartState__Output } from '../../skein/v1/PartState.ts';

export interface PartProgress {
  'name'?: (string);
  'state'?: (_skein_v1_PartState);
  'text'?: (string);
}

export interface PartProgress__Output {
  'name': (string);
  'state': (_skein_v1_PartState__Output);
  'text': (string);
}
