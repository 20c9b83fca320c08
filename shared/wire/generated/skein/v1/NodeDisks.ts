// Original file: proto/mirror_steps.proto

import type { DiskReport as _skein_v1_DiskReport, DiskReport__Output as _skein_v1_DiskReport__Output } from '../../skein/v1/DiskReport.ts';
import type { Long } from '@grpc/proto-loader';

export interface NodeDisks {
  'disks'?: (_skein_v1_DiskReport)[];
  'freeBytes'?: (number | string | Long);
}

export interface NodeDisks__Output {
  'disks': (_skein_v1_DiskReport__Output)[];
  'freeBytes': (number);
}
