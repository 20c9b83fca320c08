// Original file: proto/rollouts.proto

import type { PlannedAction as _skein_v1_PlannedAction, PlannedAction__Output as _skein_v1_PlannedAction__Output } from '../../skein/v1/PlannedAction.ts';
import type { ServiceSpec as _skein_v1_ServiceSpec, ServiceSpec__Output as _skein_v1_ServiceSpec__Output } from '../../skein/v1/ServiceSpec.ts';

export interface PlannedService {
  'action'?: (_skein_v1_PlannedAction);
  'id'?: (string);
  'spec'?: (_skein_v1_ServiceSpec | null);
}

export interface PlannedService__Output {
  'action': (_skein_v1_PlannedAction__Output);
  'id': (string);
  'spec': (_skein_v1_ServiceSpec__Output | null);
}
