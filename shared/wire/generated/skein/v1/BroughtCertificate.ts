// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface BroughtCertificate {
  'secretId'?: (string);
  'pem'?: (string);
  'issuer'?: (string);
  'notBeforeMs'?: (number | string | Long);
  'notAfterMs'?: (number | string | Long);
}

export interface BroughtCertificate__Output {
  'secretId': (string);
  'pem': (string);
  'issuer': (string);
  'notBeforeMs': (number);
  'notAfterMs': (number);
}
