// Original file: proto/alert_records.proto

import type { AlertSuspect as _skein_v1_AlertSuspect, AlertSuspect__Output as _skein_v1_AlertSuspect__Output } from '../../skein/v1/AlertSuspect.ts';
import type { Alert as _skein_v1_Alert, Alert__Output as _skein_v1_Alert__Output } from '../../skein/v1/Alert.ts';
import type { AlertEndedFault as _skein_v1_AlertEndedFault, AlertEndedFault__Output as _skein_v1_AlertEndedFault__Output } from '../../skein/v1/AlertEndedFault.ts';
import type { AlertMute as _skein_v1_AlertMute, AlertMute__Output as _skein_v1_AlertMute__Output } from '../../skein/v1/AlertMute.ts';
import type { Long } from '@grpc/proto-loader';

export interface AlertWatch {
  'suspects'?: (_skein_v1_AlertSuspect)[];
  'alerts'?: (_skein_v1_Alert)[];
  'ended'?: (_skein_v1_AlertEndedFault)[];
  'mutes'?: (_skein_v1_AlertMute)[];
  'lastNumber'?: (number | string | Long);
  'lastSerial'?: (number | string | Long);
  'outageEndedAt'?: (number | string | Long);
}

export interface AlertWatch__Output {
  'suspects': (_skein_v1_AlertSuspect__Output)[];
  'alerts': (_skein_v1_Alert__Output)[];
  'ended': (_skein_v1_AlertEndedFault__Output)[];
  'mutes': (_skein_v1_AlertMute__Output)[];
  'lastNumber': (number);
  'lastSerial': (number);
  'outageEndedAt': (number);
}
