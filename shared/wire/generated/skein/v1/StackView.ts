// Original file: proto/stacks.proto

import type { Release as _skein_v1_Release, Release__Output as _skein_v1_Release__Output } from '../../skein/v1/Release.ts';

export interface StackView {
  'name'?: (string);
  'operationId'?: (string);
  'isBusy'?: (boolean);
  'releases'?: (_skein_v1_Release)[];
  'isBehind'?: (boolean);
}

export interface StackView__Output {
  'name': (string);
  'operationId': (string);
  'isBusy': (boolean);
  'releases': (_skein_v1_Release__Output)[];
  'isBehind': (boolean);
}
