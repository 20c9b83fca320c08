// Original file: proto/specs.proto

import type { ExternalCa as _skein_v1_ExternalCa, ExternalCa__Output as _skein_v1_ExternalCa__Output } from '../../skein/v1/ExternalCa.ts';
import type { Long } from '@grpc/proto-loader';

export interface CaConfig {
  'nodeCertExpiryNs'?: (number | string | Long);
  'forceRotate'?: (number | string | Long);
  'externalCas'?: (_skein_v1_ExternalCa)[];
}

export interface CaConfig__Output {
  'nodeCertExpiryNs': (number);
  'forceRotate': (number);
  'externalCas': (_skein_v1_ExternalCa__Output)[];
}
