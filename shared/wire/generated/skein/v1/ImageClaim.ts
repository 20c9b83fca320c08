// Original file: proto/images.proto

import type { ImagePin as _skein_v1_ImagePin, ImagePin__Output as _skein_v1_ImagePin__Output } from '../../skein/v1/ImagePin.ts';

export interface ImageClaim {
  'pin'?: (_skein_v1_ImagePin | null);
  'hostname'?: (string);
  'isManager'?: (boolean);
  'isPulled'?: (boolean);
}

export interface ImageClaim__Output {
  'pin': (_skein_v1_ImagePin__Output | null);
  'hostname': (string);
  'isManager': (boolean);
  'isPulled': (boolean);
}
