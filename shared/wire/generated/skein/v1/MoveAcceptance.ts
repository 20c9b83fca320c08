// Original file: proto/move_steps.proto

import type { MoveOffer as _skein_v1_MoveOffer, MoveOffer__Output as _skein_v1_MoveOffer__Output } from '../../skein/v1/MoveOffer.ts';

export interface MoveAcceptance {
  'round'?: (number);
  'names'?: (string)[];
  'offer'?: (_skein_v1_MoveOffer | null);
  'paths'?: (string)[];
}

export interface MoveAcceptance__Output {
  'round': (number);
  'names': (string)[];
  'offer': (_skein_v1_MoveOffer__Output | null);
  'paths': (string)[];
}
