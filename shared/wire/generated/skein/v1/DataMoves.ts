// Original file: proto/data.proto

import type { ListedMove as _skein_v1_ListedMove, ListedMove__Output as _skein_v1_ListedMove__Output } from '../../skein/v1/ListedMove.ts';

export interface DataMoves {
  'moves'?: (_skein_v1_ListedMove)[];
  'notes'?: (string)[];
}

export interface DataMoves__Output {
  'moves': (_skein_v1_ListedMove__Output)[];
  'notes': (string)[];
}
