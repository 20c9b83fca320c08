// Original file: proto/specs.proto

import type { ReplicatedMode as _skein_v1_ReplicatedMode, ReplicatedMode__Output as _skein_v1_ReplicatedMode__Output } from '../../skein/v1/ReplicatedMode.ts';
import type { GlobalMode as _skein_v1_GlobalMode, GlobalMode__Output as _skein_v1_GlobalMode__Output } from '../../skein/v1/GlobalMode.ts';
import type { ReplicatedJobMode as _skein_v1_ReplicatedJobMode, ReplicatedJobMode__Output as _skein_v1_ReplicatedJobMode__Output } from '../../skein/v1/ReplicatedJobMode.ts';
import type { GlobalJobMode as _skein_v1_GlobalJobMode, GlobalJobMode__Output as _skein_v1_GlobalJobMode__Output } from '../../skein/v1/GlobalJobMode.ts';

export interface ServiceMode {
  'replicated'?: (_skein_v1_ReplicatedMode | null);
  'global'?: (_skein_v1_GlobalMode | null);
  'replicatedJob'?: (_skein_v1_ReplicatedJobMode | null);
  'globalJob'?: (_skein_v1_GlobalJobMode | null);
  'variant'?: "replicated"|"global"|"replicatedJob"|"globalJob";
}

export interface ServiceMode__Output {
  'replicated'?: (_skein_v1_ReplicatedMode__Output | null);
  'global'?: (_skein_v1_GlobalMode__Output | null);
  'replicatedJob'?: (_skein_v1_ReplicatedJobMode__Output | null);
  'globalJob'?: (_skein_v1_GlobalJobMode__Output | null);
  'variant'?: "replicated"|"global"|"replicatedJob"|"globalJob";
}
