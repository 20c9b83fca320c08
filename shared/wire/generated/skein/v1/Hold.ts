// Original file: proto/objects.proto

import type { ServiceSpec as _skein_v1_ServiceSpec, ServiceSpec__Output as _skein_v1_ServiceSpec__Output } from '../../skein/v1/ServiceSpec.ts';
import type { Long } from '@grpc/proto-loader';

export interface Hold {
  'spec'?: (_skein_v1_ServiceSpec | null);
  'specVersion'?: (number | string | Long);
  'sinceUs'?: (number | string | Long);
}

export interface Hold__Output {
  'spec': (_skein_v1_ServiceSpec__Output | null);
  'specVersion': (number);
  'sinceUs': (number);
}
