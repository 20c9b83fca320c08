// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface AcmeFailure {
  'reason'?: (string);
  'count'?: (number | string | Long);
  'retryAtUs'?: (number | string | Long);
  'isImposed'?: (boolean);
  'settings'?: (string);
  'isDnsRefused'?: (boolean);
  '_isDnsRefused'?: "isDnsRefused";
}

export interface AcmeFailure__Output {
  'reason': (string);
  'count': (number);
  'retryAtUs': (number);
  'isImposed': (boolean);
  'settings': (string);
  'isDnsRefused'?: (boolean);
  '_isDnsRefused'?: "isDnsRefused";
}
