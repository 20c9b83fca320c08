// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface AutoscaleChange {
  'at'?: (number | string | Long);
  'from'?: (number | string | Long);
  'to'?: (number | string | Long);
  'reason'?: (string);
}

export interface AutoscaleChange__Output {
  'at': (number);
  'from': (number);
  'to': (number);
  'reason': (string);
}
