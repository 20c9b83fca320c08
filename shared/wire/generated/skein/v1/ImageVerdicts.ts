// Original file: proto/images.proto

import type { ImageVerdict as _skein_v1_ImageVerdict, ImageVerdict__Output as _skein_v1_ImageVerdict__Output } from '../../skein/v1/ImageVerdict.ts';

export interface ImageVerdicts {
  'verdicts'?: (_skein_v1_ImageVerdict)[];
}

export interface ImageVerdicts__Output {
  'verdicts': (_skein_v1_ImageVerdict__Output)[];
}
