// Original file: proto/rollouts.proto

import type { NetworkSpec as _skein_v1_NetworkSpec, NetworkSpec__Output as _skein_v1_NetworkSpec__Output } from '../../skein/v1/NetworkSpec.ts';
import type { PlannedService as _skein_v1_PlannedService, PlannedService__Output as _skein_v1_PlannedService__Output } from '../../skein/v1/PlannedService.ts';
import type { WatchedService as _skein_v1_WatchedService, WatchedService__Output as _skein_v1_WatchedService__Output } from '../../skein/v1/WatchedService.ts';
import type { PlannedData as _skein_v1_PlannedData, PlannedData__Output as _skein_v1_PlannedData__Output } from '../../skein/v1/PlannedData.ts';

export interface RolloutWish {
  'removedFirst'?: (string)[];
  'displacedNetworks'?: (string)[];
  'networks'?: (_skein_v1_NetworkSpec)[];
  'handovers'?: (_skein_v1_PlannedService)[];
  'services'?: (_skein_v1_PlannedService)[];
  'watched'?: (_skein_v1_WatchedService)[];
  'data'?: (_skein_v1_PlannedData)[];
  'removedLast'?: (string)[];
  'prunedNetworks'?: (string)[];
  'rollsBackOnFailure'?: (boolean);
  'isRollback'?: (boolean);
}

export interface RolloutWish__Output {
  'removedFirst': (string)[];
  'displacedNetworks': (string)[];
  'networks': (_skein_v1_NetworkSpec__Output)[];
  'handovers': (_skein_v1_PlannedService__Output)[];
  'services': (_skein_v1_PlannedService__Output)[];
  'watched': (_skein_v1_WatchedService__Output)[];
  'data': (_skein_v1_PlannedData__Output)[];
  'removedLast': (string)[];
  'prunedNetworks': (string)[];
  'rollsBackOnFailure': (boolean);
  'isRollback': (boolean);
}
