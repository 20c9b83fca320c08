// Original file: proto/alert_records.proto

import type { AlertChannelSpec as _skein_v1_AlertChannelSpec, AlertChannelSpec__Output as _skein_v1_AlertChannelSpec__Output } from '../../skein/v1/AlertChannelSpec.ts';
import type { Long } from '@grpc/proto-loader';

export interface AlertChannel {
  'spec'?: (_skein_v1_AlertChannelSpec | null);
  'delivered'?: (number | string | Long);
  'error'?: (string);
  'failingSince'?: (number | string | Long);
  'missed'?: (number);
  'unheard'?: (number | string | Long)[];
}

export interface AlertChannel__Output {
  'spec': (_skein_v1_AlertChannelSpec__Output | null);
  'delivered': (number);
  'error': (string);
  'failingSince': (number);
  'missed': (number);
  'unheard': (number)[];
}
