// Original file: proto/data.proto

import type { WayKind as _skein_v1_WayKind, WayKind__Output as _skein_v1_WayKind__Output } from '../../skein/v1/WayKind.ts';

export interface Way {
  'kind'?: (_skein_v1_WayKind);
  'text'?: (string);
  'commands'?: (string)[];
}

export interface Way__Output {
  'kind': (_skein_v1_WayKind__Output);
  'text': (string);
  'commands': (string)[];
}
