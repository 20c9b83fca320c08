// Original file: proto/control.proto

import type { FilterValues as _skein_v1_FilterValues, FilterValues__Output as _skein_v1_FilterValues__Output } from '../../skein/v1/FilterValues.ts';
import type { Page as _skein_v1_Page, Page__Output as _skein_v1_Page__Output } from '../../skein/v1/Page.ts';

export interface ListServicesRequest {
  'filters'?: ({[key: string]: _skein_v1_FilterValues});
  'status'?: (boolean);
  'page'?: (_skein_v1_Page | null);
}

export interface ListServicesRequest__Output {
  'filters': ({[key: string]: _skein_v1_FilterValues__Output});
  'status': (boolean);
  'page': (_skein_v1_Page__Output | null);
}
