// Original file: proto/access.proto

import type { Access as _skein_v1_Access, Access__Output as _skein_v1_Access__Output } from '../../skein/v1/Access.ts';

export interface AccessState {
  'records'?: (_skein_v1_Access)[];
  'upgradeProblem'?: (string);
}

export interface AccessState__Output {
  'records': (_skein_v1_Access__Output)[];
  'upgradeProblem': (string);
}
