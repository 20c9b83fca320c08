// Original file: proto/data.proto

import type { DataHome as _skein_v1_DataHome, DataHome__Output as _skein_v1_DataHome__Output } from '../../skein/v1/DataHome.ts';

export interface DataHomes {
  'homes'?: (_skein_v1_DataHome)[];
  'isMounted'?: (boolean);
  '_isMounted'?: "isMounted";
}

export interface DataHomes__Output {
  'homes': (_skein_v1_DataHome__Output)[];
  'isMounted'?: (boolean);
  '_isMounted'?: "isMounted";
}
