// Original file: proto/mirror_steps.proto

import type { DiskReport as _skein_v1_DiskReport, DiskReport__Output as _skein_v1_DiskReport__Output } from '../../skein/v1/DiskReport.ts';
import type { MirrorHost as _skein_v1_MirrorHost, MirrorHost__Output as _skein_v1_MirrorHost__Output } from '../../skein/v1/MirrorHost.ts';
import type { Long } from '@grpc/proto-loader';

export interface NodeDisks {
  'disks'?: (_skein_v1_DiskReport)[];
  'freeBytes'?: (number | string | Long);
  'host'?: (_skein_v1_MirrorHost | null);
  '_host'?: "host";
}

export interface NodeDisks__Output {
  'disks': (_skein_v1_DiskReport__Output)[];
  'freeBytes': (number);
  'host'?: (_skein_v1_MirrorHost__Output | null);
  '_host'?: "host";
}
