// Original file: proto/access.proto

import type { ServiceSpec as _skein_v1_ServiceSpec, ServiceSpec__Output as _skein_v1_ServiceSpec__Output } from '../../skein/v1/ServiceSpec.ts';
import type { NetworkSpec as _skein_v1_NetworkSpec, NetworkSpec__Output as _skein_v1_NetworkSpec__Output } from '../../skein/v1/NetworkSpec.ts';
import type { SecretSpec as _skein_v1_SecretSpec, SecretSpec__Output as _skein_v1_SecretSpec__Output } from '../../skein/v1/SecretSpec.ts';

export interface Intent {
  'services'?: (_skein_v1_ServiceSpec)[];
  'removedServices'?: (string)[];
  'networks'?: (_skein_v1_NetworkSpec)[];
  'secrets'?: (_skein_v1_SecretSpec)[];
  'configs'?: (_skein_v1_SecretSpec)[];
  'volumes'?: (string)[];
}

export interface Intent__Output {
  'services': (_skein_v1_ServiceSpec__Output)[];
  'removedServices': (string)[];
  'networks': (_skein_v1_NetworkSpec__Output)[];
  'secrets': (_skein_v1_SecretSpec__Output)[];
  'configs': (_skein_v1_SecretSpec__Output)[];
  'volumes': (string)[];
}
