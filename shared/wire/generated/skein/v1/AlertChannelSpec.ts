// Original file: proto/alert_records.proto

import type { AlertChannelKind as _skein_v1_AlertChannelKind, AlertChannelKind__Output as _skein_v1_AlertChannelKind__Output } from '../../skein/v1/AlertChannelKind.ts';

export interface AlertChannelSpec {
  'name'?: (string);
  'type'?: (_skein_v1_AlertChannelKind);
  'address'?: (string);
  'rootPem'?: (string);
}

export interface AlertChannelSpec__Output {
  'name': (string);
  'type': (_skein_v1_AlertChannelKind__Output);
  'address': (string);
  'rootPem': (string);
}
