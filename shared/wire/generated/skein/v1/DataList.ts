// Original file: proto/data.proto

import type { DataCopy as _skein_v1_DataCopy, DataCopy__Output as _skein_v1_DataCopy__Output } from '../../skein/v1/DataCopy.ts';
import type { ListedAsideDisk as _skein_v1_ListedAsideDisk, ListedAsideDisk__Output as _skein_v1_ListedAsideDisk__Output } from '../../skein/v1/ListedAsideDisk.ts';

export interface DataList {
  'copies'?: (_skein_v1_DataCopy)[];
  'omitted'?: (number);
  'setAside'?: (_skein_v1_ListedAsideDisk)[];
}

export interface DataList__Output {
  'copies': (_skein_v1_DataCopy__Output)[];
  'omitted': (number);
  'setAside': (_skein_v1_ListedAsideDisk__Output)[];
}
