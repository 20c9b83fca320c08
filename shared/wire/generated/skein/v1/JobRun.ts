// Original file: proto/objects.proto

import type { RunCause as _skein_v1_RunCause, RunCause__Output as _skein_v1_RunCause__Output } from '../../skein/v1/RunCause.ts';
import type { RunState as _skein_v1_RunState, RunState__Output as _skein_v1_RunState__Output } from '../../skein/v1/RunState.ts';
import type { Long } from '@grpc/proto-loader';

export interface JobRun {
  'iteration'?: (number | string | Long);
  'cause'?: (_skein_v1_RunCause);
  'state'?: (_skein_v1_RunState);
  'startedAtUs'?: (number | string | Long);
  'endedAtUs'?: (number | string | Long);
  'exitCode'?: (number | string | Long);
  'error'?: (string);
  '_endedAtUs'?: "endedAtUs";
  '_exitCode'?: "exitCode";
}

export interface JobRun__Output {
  'iteration': (number);
  'cause': (_skein_v1_RunCause__Output);
  'state': (_skein_v1_RunState__Output);
  'startedAtUs': (number);
  'endedAtUs'?: (number);
  'exitCode'?: (number);
  'error': (string);
  '_endedAtUs'?: "endedAtUs";
  '_exitCode'?: "exitCode";
}
