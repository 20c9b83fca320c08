// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface AutoscaleChange {
  'atUs'?: (number | string | Long);
  'from'?: (number | string | Long);
  'to'?: (number | string | Long);
  'reason'?: (string);
}

export interface AutoscaleChange__Output {
  'atUs': (number);
  'from': (number);
  'to': (number);
  'reason': (string);
}
