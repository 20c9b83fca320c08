// Original file: proto/mirror_steps.proto

import type { DiskOrder as _skein_v1_DiskOrder, DiskOrder__Output as _skein_v1_DiskOrder__Output } from '../../skein/v1/DiskOrder.ts';

export interface DiskOrders {
  'orders'?: (_skein_v1_DiskOrder)[];
}

export interface DiskOrders__Output {
  'orders': (_skein_v1_DiskOrder__Output)[];
}
