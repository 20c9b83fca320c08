// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface MadeBackup {
  'id'?: (string);
  'clusterId'?: (string);
  'timeUs'?: (number | string | Long);
  'isComplete'?: (boolean);
  'data'?: (string)[];
  'images'?: (number);
}

export interface MadeBackup__Output {
  'id': (string);
  'clusterId': (string);
  'timeUs': (number);
  'isComplete': (boolean);
  'data': (string)[];
  'images': (number);
}
