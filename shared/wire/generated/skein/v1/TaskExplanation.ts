// Original file: proto/advice.proto

import type { ExplainedState as _skein_v1_ExplainedState, ExplainedState__Output as _skein_v1_ExplainedState__Output } from '../../skein/v1/ExplainedState.ts';
import type { NodeVerdict as _skein_v1_NodeVerdict, NodeVerdict__Output as _skein_v1_NodeVerdict__Output } from '../../skein/v1/NodeVerdict.ts';

export interface TaskExplanation {
  'taskId'?: (string);
  'state'?: (_skein_v1_ExplainedState);
  'summary'?: (string);
  'nodes'?: (_skein_v1_NodeVerdict)[];
  'omittedNodes'?: (number);
}

export interface TaskExplanation__Output {
  'taskId': (string);
  'state': (_skein_v1_ExplainedState__Output);
  'summary': (string);
  'nodes': (_skein_v1_NodeVerdict__Output)[];
  'omittedNodes': (number);
}
