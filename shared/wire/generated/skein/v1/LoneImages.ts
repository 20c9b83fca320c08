// Original file: proto/images.proto

import type { LoneImage as _skein_v1_LoneImage, LoneImage__Output as _skein_v1_LoneImage__Output } from '../../skein/v1/LoneImage.ts';

export interface LoneImages {
  'images'?: (_skein_v1_LoneImage)[];
}

export interface LoneImages__Output {
  'images': (_skein_v1_LoneImage__Output)[];
}
