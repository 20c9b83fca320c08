// Original file: proto/data.proto

import type { Long } from '@grpc/proto-loader';

export interface MoveDataRequest {
  'name'?: (string);
  'from'?: (string);
  'to'?: (string);
  'drainMs'?: (number | string | Long);
  'author'?: (string);
  '_drainMs'?: "drainMs";
  '_author'?: "author";
}

export interface MoveDataRequest__Output {
  'name': (string);
  'from': (string);
  'to': (string);
  'drainMs'?: (number);
  'author'?: (string);
  '_drainMs'?: "drainMs";
  '_author'?: "author";
}
