// Original file: proto/images.proto

import type { ImageSource as _skein_v1_ImageSource, ImageSource__Output as _skein_v1_ImageSource__Output } from '../../skein/v1/ImageSource.ts';

export interface ImageLocation {
  'id'?: (string);
  'sources'?: (_skein_v1_ImageSource)[];
  'isComplete'?: (boolean);
}

export interface ImageLocation__Output {
  'id': (string);
  'sources': (_skein_v1_ImageSource__Output)[];
  'isComplete': (boolean);
}
