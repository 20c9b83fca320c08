// Original file: proto/operations.proto

import type { Meta as _skein_v1_Meta, Meta__Output as _skein_v1_Meta__Output } from '../../skein/v1/Meta.ts';
import type { OperationKind as _skein_v1_OperationKind, OperationKind__Output as _skein_v1_OperationKind__Output } from '../../skein/v1/OperationKind.ts';
import type { OperationState as _skein_v1_OperationState, OperationState__Output as _skein_v1_OperationState__Output } from '../../skein/v1/OperationState.ts';
import type { PartProgress as _skein_v1_PartProgress, PartProgress__Output as _skein_v1_PartProgress__Output } from '../../skein/v1/PartProgress.ts';

export interface OperationView {
  'id'?: (string);
  'meta'?: (_skein_v1_Meta | null);
  'kind'?: (_skein_v1_OperationKind);
  'subject'?: (string);
  'claims'?: (string)[];
  'author'?: (string);
  'state'?: (_skein_v1_OperationState);
  'round'?: (number);
  'cancelledBy'?: (string);
  'error'?: (string);
  'notes'?: (string)[];
  'phase'?: (string);
  'waitsFor'?: (string);
  'parts'?: (_skein_v1_PartProgress)[];
  'revision'?: (string);
}

export interface OperationView__Output {
  'id': (string);
  'meta': (_skein_v1_Meta__Output | null);
  'kind': (_skein_v1_OperationKind__Output);
  'subject': (string);
  'claims': (string)[];
  'author': (string);
  'state': (_skein_v1_OperationState__Output);
  'round': (number);
  'cancelledBy': (string);
  'error': (string);
  'notes': (string)[];
  'phase': (string);
  'waitsFor': (string);
  'parts': (_skein_v1_PartProgress__Output)[];
  'revision': (string);
}
