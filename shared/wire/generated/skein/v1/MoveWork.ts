// Original file: proto/objects.proto

import type { MovePhase as _skein_v1_MovePhase, MovePhase__Output as _skein_v1_MovePhase__Output } from '../../skein/v1/MovePhase.ts';
import type { Long } from '@grpc/proto-loader';

export interface MoveWork {
  'names'?: (string)[];
  'fromNodeId'?: (string);
  'fromHostname'?: (string);
  'toNodeId'?: (string);
  'toHostname'?: (string);
  'phase'?: (_skein_v1_MovePhase);
  'since'?: (number | string | Long);
  'sealedRound'?: (number);
  'setAside'?: (string)[];
}

export interface MoveWork__Output {
  'names': (string)[];
  'fromNodeId': (string);
  'fromHostname': (string);
  'toNodeId': (string);
  'toHostname': (string);
  'phase': (_skein_v1_MovePhase__Output);
  'since': (number);
  'sealedRound': (number);
  'setAside': (string)[];
}
