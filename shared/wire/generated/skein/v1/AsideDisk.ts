// Original file: proto/mirror_steps.proto

import type { Long } from '@grpc/proto-loader';

export interface AsideDisk {
  'path'?: (string);
  'names'?: (string)[];
  'bytes'?: (number | string | Long);
}

export interface AsideDisk__Output {
  'path': (string);
  'names': (string)[];
  'bytes': (number);
}
