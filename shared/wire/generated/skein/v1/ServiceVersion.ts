// Original file: proto/objects.proto

import type { TaskSpec as _skein_v1_TaskSpec, TaskSpec__Output as _skein_v1_TaskSpec__Output } from '../../skein/v1/TaskSpec.ts';
import type { EndpointSpec as _skein_v1_EndpointSpec, EndpointSpec__Output as _skein_v1_EndpointSpec__Output } from '../../skein/v1/EndpointSpec.ts';
import type { Long } from '@grpc/proto-loader';

export interface ServiceVersion {
  'number'?: (number | string | Long);
  'createdAtUs'?: (number | string | Long);
  'task'?: (_skein_v1_TaskSpec | null);
  'endpoint'?: (_skein_v1_EndpointSpec | null);
  '_endpoint'?: "endpoint";
}

export interface ServiceVersion__Output {
  'number': (number);
  'createdAtUs': (number);
  'task': (_skein_v1_TaskSpec__Output | null);
  'endpoint'?: (_skein_v1_EndpointSpec__Output | null);
  '_endpoint'?: "endpoint";
}
