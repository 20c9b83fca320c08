// Original file: proto/mirrors.proto

import type { MirrorFacts as _skein_v1_MirrorFacts, MirrorFacts__Output as _skein_v1_MirrorFacts__Output } from '../../skein/v1/MirrorFacts.ts';
import type { MirrorRisk as _skein_v1_MirrorRisk, MirrorRisk__Output as _skein_v1_MirrorRisk__Output } from '../../skein/v1/MirrorRisk.ts';

export interface ListedMirror {
  'facts'?: (_skein_v1_MirrorFacts | null);
  'names'?: (string)[];
  'port'?: (number);
  'homeId'?: (string);
  'home'?: (string);
  'mirrorId'?: (string);
  'mirror'?: (string);
  'isServing'?: (boolean);
  'risk'?: (_skein_v1_MirrorRisk | null);
  '_risk'?: "risk";
}

export interface ListedMirror__Output {
  'facts': (_skein_v1_MirrorFacts__Output | null);
  'names': (string)[];
  'port': (number);
  'homeId': (string);
  'home': (string);
  'mirrorId': (string);
  'mirror': (string);
  'isServing': (boolean);
  'risk'?: (_skein_v1_MirrorRisk__Output | null);
  '_risk'?: "risk";
}
