// Original file: proto/images.proto

import type { ImageOrigin as _skein_v1_ImageOrigin, ImageOrigin__Output as _skein_v1_ImageOrigin__Output } from '../../skein/v1/ImageOrigin.ts';
import type { Long } from '@grpc/proto-loader';

export interface ImageName {
  'name'?: (string);
  'origin'?: (_skein_v1_ImageOrigin);
  'namedAtUs'?: (number | string | Long);
}

export interface ImageName__Output {
  'name': (string);
  'origin': (_skein_v1_ImageOrigin__Output);
  'namedAtUs': (number);
}
