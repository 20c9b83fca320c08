// Original file: proto/rollouts.proto

import type { RolloutWish as _skein_v1_RolloutWish, RolloutWish__Output as _skein_v1_RolloutWish__Output } from '../../skein/v1/RolloutWish.ts';
import type { ServiceSpec as _skein_v1_ServiceSpec, ServiceSpec__Output as _skein_v1_ServiceSpec__Output } from '../../skein/v1/ServiceSpec.ts';
import type { NetworkSpec as _skein_v1_NetworkSpec, NetworkSpec__Output as _skein_v1_NetworkSpec__Output } from '../../skein/v1/NetworkSpec.ts';

export interface RolloutPlan {
  'wish'?: (_skein_v1_RolloutWish | null);
  'servicesBefore'?: (_skein_v1_ServiceSpec)[];
  'networksBefore'?: (_skein_v1_NetworkSpec)[];
}

export interface RolloutPlan__Output {
  'wish': (_skein_v1_RolloutWish__Output | null);
  'servicesBefore': (_skein_v1_ServiceSpec__Output)[];
  'networksBefore': (_skein_v1_NetworkSpec__Output)[];
}
