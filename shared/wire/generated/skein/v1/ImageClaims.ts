// Original file: proto/images.proto

import type { ImageClaim as _skein_v1_ImageClaim, ImageClaim__Output as _skein_v1_ImageClaim__Output } from '../../skein/v1/ImageClaim.ts';

export interface ImageClaims {
  'claims'?: (_skein_v1_ImageClaim)[];
  'silentManager'?: (string);
  'upgradeProblem'?: (string);
  'keepsOwnImages'?: (boolean);
}

export interface ImageClaims__Output {
  'claims': (_skein_v1_ImageClaim__Output)[];
  'silentManager': (string);
  'upgradeProblem': (string);
  'keepsOwnImages': (boolean);
}
