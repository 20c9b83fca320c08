// Original file: proto/alert_records.proto

import type { AlertSubject as _skein_v1_AlertSubject, AlertSubject__Output as _skein_v1_AlertSubject__Output } from '../../skein/v1/AlertSubject.ts';
import type { Long } from '@grpc/proto-loader';

export interface AlertMute {
  'subject'?: (_skein_v1_AlertSubject | null);
  'until'?: (number | string | Long);
}

export interface AlertMute__Output {
  'subject': (_skein_v1_AlertSubject__Output | null);
  'until': (number);
}
