// Original file: proto/objects.proto

import type { Meta as _skein_v1_Meta, Meta__Output as _skein_v1_Meta__Output } from '../../skein/v1/Meta.ts';
import type { GrantSpec as _skein_v1_GrantSpec, GrantSpec__Output as _skein_v1_GrantSpec__Output } from '../../skein/v1/GrantSpec.ts';
import type { Allowance as _skein_v1_Allowance, Allowance__Output as _skein_v1_Allowance__Output } from '../../skein/v1/Allowance.ts';

export interface Access {
  'id'?: (string);
  'meta'?: (_skein_v1_Meta | null);
  'grant'?: (_skein_v1_GrantSpec | null);
  'allowance'?: (_skein_v1_Allowance | null);
  'variant'?: "grant"|"allowance";
}

export interface Access__Output {
  'id': (string);
  'meta': (_skein_v1_Meta__Output | null);
  'grant'?: (_skein_v1_GrantSpec__Output | null);
  'allowance'?: (_skein_v1_Allowance__Output | null);
  'variant'?: "grant"|"allowance";
}
