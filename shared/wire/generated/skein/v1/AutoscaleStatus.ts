// Original file: proto/objects.proto

import type { AutoscaleChange as _skein_v1_AutoscaleChange, AutoscaleChange__Output as _skein_v1_AutoscaleChange__Output } from '../../skein/v1/AutoscaleChange.ts';

export interface AutoscaleStatus {
  'last'?: (_skein_v1_AutoscaleChange | null);
  'note'?: (string);
  '_last'?: "last";
}

export interface AutoscaleStatus__Output {
  'last'?: (_skein_v1_AutoscaleChange__Output | null);
  'note': (string);
  '_last'?: "last";
}
