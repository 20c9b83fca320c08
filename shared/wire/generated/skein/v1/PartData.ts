// Original file: proto/backup_steps.proto

import type { PartExpectation as _skein_v1_PartExpectation, PartExpectation__Output as _skein_v1_PartExpectation__Output } from '../../skein/v1/PartExpectation.ts';

export interface PartData {
  'name'?: (string);
  'expected'?: (_skein_v1_PartExpectation | null);
  'without'?: (string)[];
  '_expected'?: "expected";
}

export interface PartData__Output {
  'name': (string);
  'expected'?: (_skein_v1_PartExpectation__Output | null);
  'without': (string)[];
  '_expected'?: "expected";
}
