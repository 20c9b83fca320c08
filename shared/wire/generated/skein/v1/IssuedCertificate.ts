// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface IssuedCertificate {
  'directory'?: (string);
  'pem'?: (string);
  'issuer'?: (string);
  'notBeforeMs'?: (number | string | Long);
  'notAfterMs'?: (number | string | Long);
  'renewAtMs'?: (number | string | Long);
  '_renewAtMs'?: "renewAtMs";
}

export interface IssuedCertificate__Output {
  'directory': (string);
  'pem': (string);
  'issuer': (string);
  'notBeforeMs': (number);
  'notAfterMs': (number);
  'renewAtMs'?: (number);
  '_renewAtMs'?: "renewAtMs";
}
