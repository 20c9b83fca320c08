// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface RepositoryCheck {
  'checkedAtUs'?: (number | string | Long);
  'damage'?: (string);
  'corruptFiles'?: (string)[];
  'damagedBackups'?: (string)[];
}

export interface RepositoryCheck__Output {
  'checkedAtUs': (number);
  'damage': (string);
  'corruptFiles': (string)[];
  'damagedBackups': (string)[];
}
