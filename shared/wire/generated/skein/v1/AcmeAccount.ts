// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface AcmeAccount {
  'directory'?: (string);
  'email'?: (string);
  'url'?: (string);
  'keyPem'?: (string);
  'thumbprint'?: (string);
  'restedAtUs'?: (number | string | Long);
  'bindingId'?: (string);
  '_bindingId'?: "bindingId";
}

export interface AcmeAccount__Output {
  'directory': (string);
  'email': (string);
  'url': (string);
  'keyPem': (string);
  'thumbprint': (string);
  'restedAtUs': (number);
  'bindingId'?: (string);
  '_bindingId'?: "bindingId";
}
