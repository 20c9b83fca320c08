// Original file: proto/figures.proto

import type { Long } from '@grpc/proto-loader';

export interface MachineFigures {
  'atUs'?: (number | string | Long);
  'nanoCpus'?: (number | string | Long);
  'totalNanoCpus'?: (number | string | Long);
  'memoryBytes'?: (number | string | Long);
  'totalMemoryBytes'?: (number | string | Long);
  'diskBytes'?: (number | string | Long);
  'totalDiskBytes'?: (number | string | Long);
  'load'?: (number | string);
}

export interface MachineFigures__Output {
  'atUs': (number);
  'nanoCpus': (number);
  'totalNanoCpus': (number);
  'memoryBytes': (number);
  'totalMemoryBytes': (number);
  'diskBytes': (number);
  'totalDiskBytes': (number);
  'load': (number);
}
