// Original file: proto/advice.proto

import type { Verdict as _skein_v1_Verdict, Verdict__Output as _skein_v1_Verdict__Output } from '../../skein/v1/Verdict.ts';

export interface NodeVerdict {
  'nodeId'?: (string);
  'hostname'?: (string);
  'verdict'?: (_skein_v1_Verdict);
  'reasons'?: (string)[];
}

export interface NodeVerdict__Output {
  'nodeId': (string);
  'hostname': (string);
  'verdict': (_skein_v1_Verdict__Output);
  'reasons': (string)[];
}
