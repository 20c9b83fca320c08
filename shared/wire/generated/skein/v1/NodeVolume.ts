// Original file: proto/dispatcher.proto

import type { Storage as _skein_v1_Storage, Storage__Output as _skein_v1_Storage__Output } from '../../skein/v1/Storage.ts';
import type { UnlistedMount as _skein_v1_UnlistedMount, UnlistedMount__Output as _skein_v1_UnlistedMount__Output } from '../../skein/v1/UnlistedMount.ts';
import type { Long } from '@grpc/proto-loader';

export interface NodeVolume {
  'name'?: (string);
  'createdAtUs'?: (number | string | Long);
  'usedAtUs'?: (number | string | Long);
  'storage'?: (_skein_v1_Storage);
  'isDatabase'?: (boolean);
  'unlisted'?: (_skein_v1_UnlistedMount | null);
  'plugin'?: (string);
  'server'?: (string);
  'hasFiles'?: (boolean);
  'optionsDigest'?: (string);
  '_isDatabase'?: "isDatabase";
  '_unlisted'?: "unlisted";
  '_plugin'?: "plugin";
  '_hasFiles'?: "hasFiles";
  '_optionsDigest'?: "optionsDigest";
  '_server'?: "server";
}

export interface NodeVolume__Output {
  'name': (string);
  'createdAtUs': (number);
  'usedAtUs': (number);
  'storage': (_skein_v1_Storage__Output);
  'isDatabase'?: (boolean);
  'unlisted'?: (_skein_v1_UnlistedMount__Output | null);
  'plugin'?: (string);
  'server'?: (string);
  'hasFiles'?: (boolean);
  'optionsDigest'?: (string);
  '_isDatabase'?: "isDatabase";
  '_unlisted'?: "unlisted";
  '_plugin'?: "plugin";
  '_hasFiles'?: "hasFiles";
  '_optionsDigest'?: "optionsDigest";
  '_server'?: "server";
}
