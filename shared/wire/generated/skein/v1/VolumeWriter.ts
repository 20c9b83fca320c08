// Original file: proto/objects.proto

import type { LastUse as _skein_v1_LastUse, LastUse__Output as _skein_v1_LastUse__Output } from '../../skein/v1/LastUse.ts';
import type { Long } from '@grpc/proto-loader';

export interface VolumeWriter {
  'service'?: (string);
  'slot'?: (number | string | Long);
  'constraints'?: (string)[];
  'lastUse'?: (_skein_v1_LastUse | null);
  '_lastUse'?: "lastUse";
}

export interface VolumeWriter__Output {
  'service': (string);
  'slot': (number);
  'constraints': (string)[];
  'lastUse'?: (_skein_v1_LastUse__Output | null);
  '_lastUse'?: "lastUse";
}
