// Original file: proto/dispatcher.proto

import type { Storage as _skein_v1_Storage, Storage__Output as _skein_v1_Storage__Output } from '../../skein/v1/Storage.ts';
import type { Long } from '@grpc/proto-loader';

export interface NodeVolume {
  'name'?: (string);
  'createdAtUs'?: (number | string | Long);
  'usedAtUs'?: (number | string | Long);
  'storage'?: (_skein_v1_Storage);
  'isDatabase'?: (boolean);
  '_isDatabase'?: "isDatabase";
}

export interface NodeVolume__Output {
  'name': (string);
  'createdAtUs': (number);
  'usedAtUs': (number);
  'storage': (_skein_v1_Storage__Output);
  'isDatabase'?: (boolean);
  '_isDatabase'?: "isDatabase";
}
