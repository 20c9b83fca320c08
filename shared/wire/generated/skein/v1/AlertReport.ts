// Original file: proto/alert_records.proto

import type { AlertSubject as _skein_v1_AlertSubject, AlertSubject__Output as _skein_v1_AlertSubject__Output } from '../../skein/v1/AlertSubject.ts';
import type { AlertFinding as _skein_v1_AlertFinding, AlertFinding__Output as _skein_v1_AlertFinding__Output } from '../../skein/v1/AlertFinding.ts';
import type { Long } from '@grpc/proto-loader';

export interface AlertReport {
  'number'?: (number | string | Long);
  'title'?: (string);
  'subject'?: (_skein_v1_AlertSubject | null);
  'isCritical'?: (boolean);
  'since'?: (number | string | Long);
  'findings'?: (_skein_v1_AlertFinding)[];
  'omitted'?: (number);
  'services'?: (string)[];
}

export interface AlertReport__Output {
  'number': (number);
  'title': (string);
  'subject': (_skein_v1_AlertSubject__Output | null);
  'isCritical': (boolean);
  'since': (number);
  'findings': (_skein_v1_AlertFinding__Output)[];
  'omitted': (number);
  'services': (string)[];
}
