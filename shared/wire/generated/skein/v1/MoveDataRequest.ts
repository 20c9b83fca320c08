// Original file: proto/data.proto

import type { Long } from '@grpc/proto-loader';

export interface MoveDataRequest {
  'name'?: (string);
  'from'?: (string);
  'to'?: (string);
  'drainMs'?: (number | string | Long);
  '_drainMs'?: "drainMs";
}

export interface MoveDataRequest__Output {
  'name': (string);
  'from': (string);
  'to': (string);
  'drainMs'?: (number);
  '_drainMs'?: "drainMs";
}
