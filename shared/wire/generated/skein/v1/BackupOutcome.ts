// Original file: proto/objects.proto

import type { SavedForm as _skein_v1_SavedForm, SavedForm__Output as _skein_v1_SavedForm__Output } from '../../skein/v1/SavedForm.ts';
import type { Long } from '@grpc/proto-loader';

export interface BackupOutcome {
  'goodAtUs'?: (number | string | Long);
  'oldAtUs'?: (number | string | Long);
  'error'?: (string);
  'holds'?: (_skein_v1_SavedForm);
  '_holds'?: "holds";
}

export interface BackupOutcome__Output {
  'goodAtUs': (number);
  'oldAtUs': (number);
  'error': (string);
  'holds'?: (_skein_v1_SavedForm__Output);
  '_holds'?: "holds";
}
