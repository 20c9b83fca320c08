// Original file: proto/objects.proto

import type { MovePhase as _skein_v1_MovePhase, MovePhase__Output as _skein_v1_MovePhase__Output } from '../../skein/v1/MovePhase.ts';
import type { Long } from '@grpc/proto-loader';

export interface DataMove {
  'names'?: (string)[];
  'fromNodeId'?: (string);
  'fromHostname'?: (string);
  'toNodeId'?: (string);
  'toHostname'?: (string);
  'phase'?: (_skein_v1_MovePhase);
  'round'?: (number);
  'since'?: (number | string | Long);
  'error'?: (string);
  'setAside'?: (string)[];
  'untidy'?: (string)[];
}

export interface DataMove__Output {
  'names': (string)[];
  'fromNodeId': (string);
  'fromHostname': (string);
  'toNodeId': (string);
  'toHostname': (string);
  'phase': (_skein_v1_MovePhase__Output);
  'round': (number);
  'since': (number);
  'error': (string);
  'setAside': (string)[];
  'untidy': (string)[];
}
