// Original file: proto/dispatcher.proto

import type { MarkOrder as _skein_v1_MarkOrder, MarkOrder__Output as _skein_v1_MarkOrder__Output } from '../../skein/v1/MarkOrder.ts';

export interface MarkOrders {
  'orders'?: (_skein_v1_MarkOrder)[];
}

export interface MarkOrders__Output {
  'orders': (_skein_v1_MarkOrder__Output)[];
}
