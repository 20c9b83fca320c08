// Original file: proto/control.proto

import type { FilterValues as _skein_v1_FilterValues, FilterValues__Output as _skein_v1_FilterValues__Output } from '../../skein/v1/FilterValues.ts';
import type { Page as _skein_v1_Page, Page__Output as _skein_v1_Page__Output } from '../../skein/v1/Page.ts';

export interface StreamTasksRequest {
  'filters'?: ({[key: string]: _skein_v1_FilterValues});
  'page'?: (_skein_v1_Page | null);
  'takesFamilies'?: (boolean);
}

export interface StreamTasksRequest__Output {
  'filters': ({[key: string]: _skein_v1_FilterValues__Output});
  'page': (_skein_v1_Page__Output | null);
  'takesFamilies': (boolean);
}
