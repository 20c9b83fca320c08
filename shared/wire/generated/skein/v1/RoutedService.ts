// Original file: proto/dispatcher.proto

import type { RouteGroup as _skein_v1_RouteGroup, RouteGroup__Output as _skein_v1_RouteGroup__Output } from '../../skein/v1/RouteGroup.ts';
import type { LeavingReplica as _skein_v1_LeavingReplica, LeavingReplica__Output as _skein_v1_LeavingReplica__Output } from '../../skein/v1/LeavingReplica.ts';
import type { RouteRules as _skein_v1_RouteRules, RouteRules__Output as _skein_v1_RouteRules__Output } from '../../skein/v1/RouteRules.ts';

export interface RoutedService {
  'name'?: (string);
  'groups'?: (_skein_v1_RouteGroup)[];
  'networkIds'?: (string)[];
  'leaving'?: (_skein_v1_LeavingReplica)[];
  'rules'?: (_skein_v1_RouteRules | null);
  'lentGroups'?: (_skein_v1_RouteGroup)[];
  'stack'?: (string);
  '_rules'?: "rules";
}

export interface RoutedService__Output {
  'name': (string);
  'groups': (_skein_v1_RouteGroup__Output)[];
  'networkIds': (string)[];
  'leaving': (_skein_v1_LeavingReplica__Output)[];
  'rules'?: (_skein_v1_RouteRules__Output | null);
  'lentGroups': (_skein_v1_RouteGroup__Output)[];
  'stack': (string);
  '_rules'?: "rules";
}
