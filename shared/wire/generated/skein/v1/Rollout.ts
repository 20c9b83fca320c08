// Original file: proto/rollouts.proto

import type { RolloutPhase as _skein_v1_RolloutPhase, RolloutPhase__Output as _skein_v1_RolloutPhase__Output } from '../../skein/v1/RolloutPhase.ts';
import type { WatchedService as _skein_v1_WatchedService, WatchedService__Output as _skein_v1_WatchedService__Output } from '../../skein/v1/WatchedService.ts';
import type { RolloutFault as _skein_v1_RolloutFault, RolloutFault__Output as _skein_v1_RolloutFault__Output } from '../../skein/v1/RolloutFault.ts';
import type { Long } from '@grpc/proto-loader';

export interface Rollout {
  'stack'?: (string);
  'releaseId'?: (string);
  'phase'?: (_skein_v1_RolloutPhase);
  'isUndoing'?: (boolean);
  'cursor'?: (number);
  'sinceUs'?: (number | string | Long);
  'timeoutMs'?: (number | string | Long);
  'watchedSinceUs'?: (number | string | Long);
  'watched'?: (_skein_v1_WatchedService)[];
  'faults'?: (_skein_v1_RolloutFault)[];
  'isUndone'?: (boolean);
}

export interface Rollout__Output {
  'stack': (string);
  'releaseId': (string);
  'phase': (_skein_v1_RolloutPhase__Output);
  'isUndoing': (boolean);
  'cursor': (number);
  'sinceUs': (number);
  'timeoutMs': (number);
  'watchedSinceUs': (number);
  'watched': (_skein_v1_WatchedService__Output)[];
  'faults': (_skein_v1_RolloutFault__Output)[];
  'isUndone': (boolean);
}
