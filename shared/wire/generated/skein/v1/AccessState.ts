// Original file: proto/access.proto

import type { AccessRecord as _skein_v1_AccessRecord, AccessRecord__Output as _skein_v1_AccessRecord__Output } from '../../skein/v1/AccessRecord.ts';

export interface AccessState {
  'records'?: (_skein_v1_AccessRecord)[];
  'upgradeProblem'?: (string);
}

export interface AccessState__Output {
  'records': (_skein_v1_AccessRecord__Output)[];
  'upgradeProblem': (string);
}
