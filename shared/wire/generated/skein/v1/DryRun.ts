// Original file: proto/advice.proto

import type { ServiceSpec as _skein_v1_ServiceSpec, ServiceSpec__Output as _skein_v1_ServiceSpec__Output } from '../../skein/v1/ServiceSpec.ts';
import type { NodeForecast as _skein_v1_NodeForecast, NodeForecast__Output as _skein_v1_NodeForecast__Output } from '../../skein/v1/NodeForecast.ts';
import type { NodeVerdict as _skein_v1_NodeVerdict, NodeVerdict__Output as _skein_v1_NodeVerdict__Output } from '../../skein/v1/NodeVerdict.ts';
import type { ObstacleKind as _skein_v1_ObstacleKind, ObstacleKind__Output as _skein_v1_ObstacleKind__Output } from '../../skein/v1/ObstacleKind.ts';
import type { LeftData as _skein_v1_LeftData, LeftData__Output as _skein_v1_LeftData__Output } from '../../skein/v1/LeftData.ts';

export interface DryRun {
  'spec'?: (_skein_v1_ServiceSpec | null);
  'warnings'?: (string)[];
  'nodes'?: (_skein_v1_NodeForecast)[];
  'waiting'?: (number);
  'obstacle'?: (string);
  'refusals'?: (_skein_v1_NodeVerdict)[];
  'omittedRefusals'?: (number);
  'notes'?: (string)[];
  'rival'?: (string);
  'obstacleKind'?: (_skein_v1_ObstacleKind);
  'leftData'?: (_skein_v1_LeftData)[];
  '_obstacleKind'?: "obstacleKind";
}

export interface DryRun__Output {
  'spec': (_skein_v1_ServiceSpec__Output | null);
  'warnings': (string)[];
  'nodes': (_skein_v1_NodeForecast__Output)[];
  'waiting': (number);
  'obstacle': (string);
  'refusals': (_skein_v1_NodeVerdict__Output)[];
  'omittedRefusals': (number);
  'notes': (string)[];
  'rival': (string);
  'obstacleKind'?: (_skein_v1_ObstacleKind__Output);
  'leftData': (_skein_v1_LeftData__Output)[];
  '_obstacleKind'?: "obstacleKind";
}
