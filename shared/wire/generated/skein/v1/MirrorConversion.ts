// Original file: proto/mirror_steps.proto

import type { ConvertedVolume as _skein_v1_ConvertedVolume, ConvertedVolume__Output as _skein_v1_ConvertedVolume__Output } from '../../skein/v1/ConvertedVolume.ts';
import type { Long } from '@grpc/proto-loader';

export interface MirrorConversion {
  'id'?: (string);
  'epoch'?: (number | string | Long);
  'volumes'?: (_skein_v1_ConvertedVolume)[];
  'isEnd'?: (boolean);
}

export interface MirrorConversion__Output {
  'id': (string);
  'epoch': (number);
  'volumes': (_skein_v1_ConvertedVolume__Output)[];
  'isEnd': (boolean);
}
