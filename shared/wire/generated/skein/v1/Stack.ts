// Original file: proto/objects.proto

import type { Meta as _skein_v1_Meta, Meta__Output as _skein_v1_Meta__Output } from '../../skein/v1/Meta.ts';
import type { RolloutPlan as _skein_v1_RolloutPlan, RolloutPlan__Output as _skein_v1_RolloutPlan__Output } from '../../skein/v1/RolloutPlan.ts';
import type { Long } from '@grpc/proto-loader';

export interface Stack {
  'id'?: (string);
  'meta'?: (_skein_v1_Meta | null);
  'operationId'?: (string);
  'plan'?: (_skein_v1_RolloutPlan | null);
  'removingAtUs'?: (number | string | Long);
  '_plan'?: "plan";
}

export interface Stack__Output {
  'id': (string);
  'meta': (_skein_v1_Meta__Output | null);
  'operationId': (string);
  'plan'?: (_skein_v1_RolloutPlan__Output | null);
  'removingAtUs': (number);
  '_plan'?: "plan";
}
