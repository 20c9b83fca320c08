// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface ChosenBackup {
  'id'?: (string);
  'timeUs'?: (number | string | Long);
}

export interface ChosenBackup__Output {
  'id': (string);
  'timeUs': (number);
}
