// Original file: proto/alerts.proto

import type { AlertChannelKind as _skein_v1_AlertChannelKind, AlertChannelKind__Output as _skein_v1_AlertChannelKind__Output } from '../../skein/v1/AlertChannelKind.ts';
import type { Long } from '@grpc/proto-loader';

export interface AlertChannelView {
  'name'?: (string);
  'type'?: (_skein_v1_AlertChannelKind);
  'waiting'?: (number);
  'error'?: (string);
  'failingSince'?: (number | string | Long);
}

export interface AlertChannelView__Output {
  'name': (string);
  'type': (_skein_v1_AlertChannelKind__Output);
  'waiting': (number);
  'error': (string);
  'failingSince': (number);
}
