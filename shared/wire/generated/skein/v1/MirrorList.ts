// Original file: proto/mirrors.proto

import type { ListedMirror as _skein_v1_ListedMirror, ListedMirror__Output as _skein_v1_ListedMirror__Output } from '../../skein/v1/ListedMirror.ts';

export interface MirrorList {
  'mirrors'?: (_skein_v1_ListedMirror)[];
}

export interface MirrorList__Output {
  'mirrors': (_skein_v1_ListedMirror__Output)[];
}
