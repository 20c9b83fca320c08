// Original file: proto/move_steps.proto

import type { MovedVolume as _skein_v1_MovedVolume, MovedVolume__Output as _skein_v1_MovedVolume__Output } from '../../skein/v1/MovedVolume.ts';
import type { Long } from '@grpc/proto-loader';

export interface MoveOffer {
  'volumes'?: (_skein_v1_MovedVolume)[];
  'shipped'?: (string)[];
  'bytes'?: (number | string | Long);
  'diskBytes'?: (number | string | Long);
}

export interface MoveOffer__Output {
  'volumes': (_skein_v1_MovedVolume__Output)[];
  'shipped': (string)[];
  'bytes': (number);
  'diskBytes': (number);
}
