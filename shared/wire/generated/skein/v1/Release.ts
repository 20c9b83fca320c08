// Original file: proto/objects.proto

import type { Meta as _skein_v1_Meta, Meta__Output as _skein_v1_Meta__Output } from '../../skein/v1/Meta.ts';
import type { ReleaseState as _skein_v1_ReleaseState, ReleaseState__Output as _skein_v1_ReleaseState__Output } from '../../skein/v1/ReleaseState.ts';
import type { ReleaseOrigin as _skein_v1_ReleaseOrigin, ReleaseOrigin__Output as _skein_v1_ReleaseOrigin__Output } from '../../skein/v1/ReleaseOrigin.ts';

export interface Release {
  'id'?: (string);
  'meta'?: (_skein_v1_Meta | null);
  'stack'?: (string);
  'number'?: (number);
  'state'?: (_skein_v1_ReleaseState);
  'cause'?: (string);
  'changes'?: (string);
  'author'?: (string);
  'origin'?: (_skein_v1_ReleaseOrigin | null);
  'images'?: (string)[];
  'operationId'?: (string);
  'commits'?: (string)[];
}

export interface Release__Output {
  'id': (string);
  'meta': (_skein_v1_Meta__Output | null);
  'stack': (string);
  'number': (number);
  'state': (_skein_v1_ReleaseState__Output);
  'cause': (string);
  'changes': (string);
  'author': (string);
  'origin': (_skein_v1_ReleaseOrigin__Output | null);
  'images': (string)[];
  'operationId': (string);
  'commits': (string)[];
}
