// Original file: proto/objects.proto

import type { JoinTokens as _skein_v1_JoinTokens, JoinTokens__Output as _skein_v1_JoinTokens__Output } from '../../skein/v1/JoinTokens.ts';
import type { RootRotation as _skein_v1_RootRotation, RootRotation__Output as _skein_v1_RootRotation__Output } from '../../skein/v1/RootRotation.ts';

export interface RootCa {
  'certPem'?: (string);
  'keyPem'?: (string);
  'digest'?: (string);
  'joinTokens'?: (_skein_v1_JoinTokens | null);
  'rotation'?: (_skein_v1_RootRotation | null);
  '_rotation'?: "rotation";
}

export interface RootCa__Output {
  'certPem': (string);
  'keyPem': (string);
  'digest': (string);
  'joinTokens': (_skein_v1_JoinTokens__Output | null);
  'rotation'?: (_skein_v1_RootRotation__Output | null);
  '_rotation'?: "rotation";
}
