// Original file: proto/alert_records.proto

import type { AlertReport as _skein_v1_AlertReport, AlertReport__Output as _skein_v1_AlertReport__Output } from '../../skein/v1/AlertReport.ts';
import type { AlertFault as _skein_v1_AlertFault, AlertFault__Output as _skein_v1_AlertFault__Output } from '../../skein/v1/AlertFault.ts';
import type { Long } from '@grpc/proto-loader';

export interface Alert {
  'report'?: (_skein_v1_AlertReport | null);
  'faults'?: (_skein_v1_AlertFault)[];
  'toldAt'?: (number | string | Long);
  'clearSince'?: (number | string | Long);
  'relapses'?: (number);
}

export interface Alert__Output {
  'report': (_skein_v1_AlertReport__Output | null);
  'faults': (_skein_v1_AlertFault__Output)[];
  'toldAt': (number);
  'clearSince': (number);
  'relapses': (number);
}
