// Original file: proto/stacks.proto

import type { NewRelease as _skein_v1_NewRelease, NewRelease__Output as _skein_v1_NewRelease__Output } from '../../skein/v1/NewRelease.ts';
import type { RolloutWish as _skein_v1_RolloutWish, RolloutWish__Output as _skein_v1_RolloutWish__Output } from '../../skein/v1/RolloutWish.ts';
import type { Long } from '@grpc/proto-loader';

export interface SubmitRolloutRequest {
  'stack'?: (string);
  'author'?: (string);
  'release'?: (_skein_v1_NewRelease | null);
  'wish'?: (_skein_v1_RolloutWish | null);
  'timeoutMs'?: (number | string | Long);
  'commits'?: (string)[];
  '_release'?: "release";
}

export interface SubmitRolloutRequest__Output {
  'stack': (string);
  'author': (string);
  'release'?: (_skein_v1_NewRelease__Output | null);
  'wish': (_skein_v1_RolloutWish__Output | null);
  'timeoutMs': (number);
  'commits': (string)[];
  '_release'?: "release";
}
