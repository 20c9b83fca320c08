// Original file: proto/objects.proto

import type { NetworkSpec as _skein_v1_NetworkSpec, NetworkSpec__Output as _skein_v1_NetworkSpec__Output } from '../../skein/v1/NetworkSpec.ts';

export interface NetworkAttachment {
  'networkId'?: (string);
  'addresses'?: (string)[];
  'aliases'?: (string)[];
  'local'?: (_skein_v1_NetworkSpec | null);
  '_local'?: "local";
}

export interface NetworkAttachment__Output {
  'networkId': (string);
  'addresses': (string)[];
  'aliases': (string)[];
  'local'?: (_skein_v1_NetworkSpec__Output | null);
  '_local'?: "local";
}
