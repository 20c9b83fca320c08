// Original file: proto/objects.proto

import type { Move as _skein_v1_Move, Move__Output as _skein_v1_Move__Output } from '../../skein/v1/Move.ts';
import type { Long } from '@grpc/proto-loader';

export interface Rebalance {
  'moves'?: (_skein_v1_Move)[];
  'endedAtUs'?: (number | string | Long);
  'error'?: (string);
  '_endedAtUs'?: "endedAtUs";
}

export interface Rebalance__Output {
  'moves': (_skein_v1_Move__Output)[];
  'endedAtUs'?: (number);
  'error': (string);
  '_endedAtUs'?: "endedAtUs";
}
