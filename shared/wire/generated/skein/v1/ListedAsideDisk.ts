// Original file: proto/data.proto

import type { Long } from '@grpc/proto-loader';

export interface ListedAsideDisk {
  'hostname'?: (string);
  'path'?: (string);
  'names'?: (string)[];
  'bytes'?: (number | string | Long);
}

export interface ListedAsideDisk__Output {
  'hostname': (string);
  'path': (string);
  'names': (string)[];
  'bytes': (number);
}
