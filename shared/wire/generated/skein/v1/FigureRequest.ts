// Original file: proto/figures.proto

import type { MetricProbe as _skein_v1_MetricProbe, MetricProbe__Output as _skein_v1_MetricProbe__Output } from '../../skein/v1/MetricProbe.ts';

export interface FigureRequest {
  'probes'?: (_skein_v1_MetricProbe)[];
}

export interface FigureRequest__Output {
  'probes': (_skein_v1_MetricProbe__Output)[];
}
