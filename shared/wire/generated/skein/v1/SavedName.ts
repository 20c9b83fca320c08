// Original file: proto/objects.proto

import type { SavedForm as _skein_v1_SavedForm, SavedForm__Output as _skein_v1_SavedForm__Output } from '../../skein/v1/SavedForm.ts';
import type { Long } from '@grpc/proto-loader';

export interface SavedName {
  'name'?: (string);
  'timeUs'?: (number | string | Long);
  'mark'?: (string);
  'holds'?: (_skein_v1_SavedForm);
  '_holds'?: "holds";
}

export interface SavedName__Output {
  'name': (string);
  'timeUs': (number);
  'mark': (string);
  'holds'?: (_skein_v1_SavedForm__Output);
  '_holds'?: "holds";
}
