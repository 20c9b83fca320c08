// Original file: proto/alerts.proto

import type { Long } from '@grpc/proto-loader';

export interface AlertOutage {
  'hostname'?: (string);
  'since'?: (number | string | Long);
  'until'?: (number | string | Long);
  'told'?: (string)[];
}

export interface AlertOutage__Output {
  'hostname': (string);
  'since': (number);
  'until': (number);
  'told': (string)[];
}
