// Original file: proto/images.proto

import type { KeptImage as _skein_v1_KeptImage, KeptImage__Output as _skein_v1_KeptImage__Output } from '../../skein/v1/KeptImage.ts';

export interface KeptImages {
  'images'?: (_skein_v1_KeptImage)[];
  'isRemoving'?: (boolean);
}

export interface KeptImages__Output {
  'images': (_skein_v1_KeptImage__Output)[];
  'isRemoving': (boolean);
}
