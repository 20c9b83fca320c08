// Original file: proto/dispatcher.proto

import type { RouteName as _skein_v1_RouteName, RouteName__Output as _skein_v1_RouteName__Output } from '../../skein/v1/RouteName.ts';
import type { RouteReplica as _skein_v1_RouteReplica, RouteReplica__Output as _skein_v1_RouteReplica__Output } from '../../skein/v1/RouteReplica.ts';

export interface RouteGroup {
  'names'?: (_skein_v1_RouteName)[];
  'port'?: (number);
  'replicas'?: (_skein_v1_RouteReplica)[];
  'guardedReplicas'?: (_skein_v1_RouteReplica)[];
  'redirectTo'?: (string);
}

export interface RouteGroup__Output {
  'names': (_skein_v1_RouteName__Output)[];
  'port': (number);
  'replicas': (_skein_v1_RouteReplica__Output)[];
  'guardedReplicas': (_skein_v1_RouteReplica__Output)[];
  'redirectTo': (string);
}
