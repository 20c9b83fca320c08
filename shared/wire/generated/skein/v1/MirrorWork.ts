// Original file: proto/objects.proto

import type { MirrorPhase as _skein_v1_MirrorPhase, MirrorPhase__Output as _skein_v1_MirrorPhase__Output } from '../../skein/v1/MirrorPhase.ts';

export interface MirrorWork {
  'mirrorId'?: (string);
  'names'?: (string)[];
  'isEnd'?: (boolean);
  'phase'?: (_skein_v1_MirrorPhase);
}

export interface MirrorWork__Output {
  'mirrorId': (string);
  'names': (string)[];
  'isEnd': (boolean);
  'phase': (_skein_v1_MirrorPhase__Output);
}
