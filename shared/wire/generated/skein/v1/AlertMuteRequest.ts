// Original file: proto/alerts.proto

import type { AlertSubject as _skein_v1_AlertSubject, AlertSubject__Output as _skein_v1_AlertSubject__Output } from '../../skein/v1/AlertSubject.ts';
import type { Long } from '@grpc/proto-loader';

export interface AlertMuteRequest {
  'subject'?: (_skein_v1_AlertSubject | null);
  'forMs'?: (number | string | Long);
}

export interface AlertMuteRequest__Output {
  'subject': (_skein_v1_AlertSubject__Output | null);
  'forMs': (number);
}
