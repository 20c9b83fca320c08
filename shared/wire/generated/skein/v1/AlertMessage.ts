// Original file: proto/alert_records.proto

import type { AlertEvent as _skein_v1_AlertEvent, AlertEvent__Output as _skein_v1_AlertEvent__Output } from '../../skein/v1/AlertEvent.ts';
import type { AlertReport as _skein_v1_AlertReport, AlertReport__Output as _skein_v1_AlertReport__Output } from '../../skein/v1/AlertReport.ts';
import type { Long } from '@grpc/proto-loader';

export interface AlertMessage {
  'serial'?: (number | string | Long);
  'event'?: (_skein_v1_AlertEvent);
  'at'?: (number | string | Long);
  'report'?: (_skein_v1_AlertReport | null);
}

export interface AlertMessage__Output {
  'serial': (number);
  'event': (_skein_v1_AlertEvent__Output);
  'at': (number);
  'report': (_skein_v1_AlertReport__Output | null);
}
