// Original file: proto/objects.proto

import type { Meta as _skein_v1_Meta, Meta__Output as _skein_v1_Meta__Output } from '../../skein/v1/Meta.ts';
import type { AlertChannel as _skein_v1_AlertChannel, AlertChannel__Output as _skein_v1_AlertChannel__Output } from '../../skein/v1/AlertChannel.ts';
import type { AlertMessage as _skein_v1_AlertMessage, AlertMessage__Output as _skein_v1_AlertMessage__Output } from '../../skein/v1/AlertMessage.ts';
import type { AlertWatch as _skein_v1_AlertWatch, AlertWatch__Output as _skein_v1_AlertWatch__Output } from '../../skein/v1/AlertWatch.ts';

export interface Alerting {
  'id'?: (string);
  'meta'?: (_skein_v1_Meta | null);
  'channel'?: (_skein_v1_AlertChannel | null);
  'message'?: (_skein_v1_AlertMessage | null);
  'watch'?: (_skein_v1_AlertWatch | null);
  'variant'?: "channel"|"message"|"watch";
}

export interface Alerting__Output {
  'id': (string);
  'meta': (_skein_v1_Meta__Output | null);
  'channel'?: (_skein_v1_AlertChannel__Output | null);
  'message'?: (_skein_v1_AlertMessage__Output | null);
  'watch'?: (_skein_v1_AlertWatch__Output | null);
  'variant'?: "channel"|"message"|"watch";
}
