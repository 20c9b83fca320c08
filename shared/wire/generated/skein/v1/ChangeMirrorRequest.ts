// Original file: proto/mirrors.proto

import type { Long } from '@grpc/proto-loader';

export interface ChangeMirrorRequest {
  'name'?: (string);
  'from'?: (string);
  'sizeBytes'?: (number | string | Long);
  'node'?: (string);
  'isEnd'?: (boolean);
  'isForced'?: (boolean);
  'author'?: (string);
}

export interface ChangeMirrorRequest__Output {
  'name': (string);
  'from': (string);
  'sizeBytes': (number);
  'node': (string);
  'isEnd': (boolean);
  'isForced': (boolean);
  'author': (string);
}
