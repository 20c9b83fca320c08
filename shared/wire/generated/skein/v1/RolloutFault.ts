// Original file: proto/rollouts.proto

import type { RolloutFaultKind as _skein_v1_RolloutFaultKind, RolloutFaultKind__Output as _skein_v1_RolloutFaultKind__Output } from '../../skein/v1/RolloutFaultKind.ts';

export interface RolloutFault {
  'kind'?: (_skein_v1_RolloutFaultKind);
  'subject'?: (string);
  'text'?: (string);
  'taskId'?: (string);
}

export interface RolloutFault__Output {
  'kind': (_skein_v1_RolloutFaultKind__Output);
  'subject': (string);
  'text': (string);
  'taskId': (string);
}
