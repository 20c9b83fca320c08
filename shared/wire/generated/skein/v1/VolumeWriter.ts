// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface VolumeWriter {
  'service'?: (string);
  'slot'?: (number | string | Long);
  'constraints'?: (string)[];
}

export interface VolumeWriter__Output {
  'service': (string);
  'slot': (number);
  'constraints': (string)[];
}
