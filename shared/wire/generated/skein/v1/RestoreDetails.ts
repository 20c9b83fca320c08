// Original file: proto/objects.proto

import type { HomeBeforeRestore as _skein_v1_HomeBeforeRestore, HomeBeforeRestore__Output as _skein_v1_HomeBeforeRestore__Output } from '../../skein/v1/HomeBeforeRestore.ts';
import type { Long } from '@grpc/proto-loader';

export interface RestoreDetails {
  'names'?: (string)[];
  'node'?: (string);
  'as'?: (string);
  'backup'?: (string);
  'atMs'?: (number | string);
  'homes'?: (_skein_v1_HomeBeforeRestore)[];
  'latestAtUs'?: (number | string | Long);
  'restored'?: (string)[];
  'lacks'?: (string)[];
  '_atMs'?: "atMs";
}

export interface RestoreDetails__Output {
  'names': (string)[];
  'node': (string);
  'as': (string);
  'backup': (string);
  'atMs'?: (number);
  'homes': (_skein_v1_HomeBeforeRestore__Output)[];
  'latestAtUs': (number);
  'restored': (string)[];
  'lacks': (string)[];
  '_atMs'?: "atMs";
}
