// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface SavedName {
  'name'?: (string);
  'timeUs'?: (number | string | Long);
}

export interface SavedName__Output {
  'name': (string);
  'timeUs': (number);
}
