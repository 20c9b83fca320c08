// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface DataMark {
  'id'?: (string);
  'generation'?: (number | string | Long);
  'origin'?: (string);
}

export interface DataMark__Output {
  'id': (string);
  'generation': (number);
  'origin': (string);
}
