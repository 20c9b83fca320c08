// Original file: proto/alerts.proto

import type { AlertChannelView as _skein_v1_AlertChannelView, AlertChannelView__Output as _skein_v1_AlertChannelView__Output } from '../../skein/v1/AlertChannelView.ts';
import type { AlertReport as _skein_v1_AlertReport, AlertReport__Output as _skein_v1_AlertReport__Output } from '../../skein/v1/AlertReport.ts';
import type { AlertMute as _skein_v1_AlertMute, AlertMute__Output as _skein_v1_AlertMute__Output } from '../../skein/v1/AlertMute.ts';

export interface AlertStatus {
  'channels'?: (_skein_v1_AlertChannelView)[];
  'alerts'?: (_skein_v1_AlertReport)[];
  'mutes'?: (_skein_v1_AlertMute)[];
}

export interface AlertStatus__Output {
  'channels': (_skein_v1_AlertChannelView__Output)[];
  'alerts': (_skein_v1_AlertReport__Output)[];
  'mutes': (_skein_v1_AlertMute__Output)[];
}
