// Original file: proto/figures.proto

import type { MetricReading as _skein_v1_MetricReading, MetricReading__Output as _skein_v1_MetricReading__Output } from '../../skein/v1/MetricReading.ts';
import type { Long } from '@grpc/proto-loader';

export interface TaskFigures {
  'taskId'?: (string);
  'serviceId'?: (string);
  'nanoCpus'?: (number | string | Long);
  'memoryBytes'?: (number | string | Long);
  'readings'?: (_skein_v1_MetricReading)[];
  'problem'?: (string);
}

export interface TaskFigures__Output {
  'taskId': (string);
  'serviceId': (string);
  'nanoCpus': (number);
  'memoryBytes': (number);
  'readings': (_skein_v1_MetricReading__Output)[];
  'problem': (string);
}
