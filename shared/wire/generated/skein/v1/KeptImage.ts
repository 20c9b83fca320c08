// Original file: proto/images.proto

import type { ImageOrigin as _skein_v1_ImageOrigin, ImageOrigin__Output as _skein_v1_ImageOrigin__Output } from '../../skein/v1/ImageOrigin.ts';
import type { ImageName as _skein_v1_ImageName, ImageName__Output as _skein_v1_ImageName__Output } from '../../skein/v1/ImageName.ts';

export interface KeptImage {
  'id'?: (string);
  'likeness'?: (string);
  'architecture'?: (string);
  'origin'?: (_skein_v1_ImageOrigin);
  'names'?: (_skein_v1_ImageName)[];
}

export interface KeptImage__Output {
  'id': (string);
  'likeness': (string);
  'architecture': (string);
  'origin': (_skein_v1_ImageOrigin__Output);
  'names': (_skein_v1_ImageName__Output)[];
}
