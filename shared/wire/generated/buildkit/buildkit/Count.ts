// Original file: proto/buildkit/buildkit.proto

import type { Time as _buildkit_Time, Time__Output as _buildkit_Time__Output } from '../buildkit/Time.ts';
import type { Long } from '@grpc/proto-loader';

export interface Count {
  'what'?: (string);
  'step'?: (string);
  'current'?: (number | string | Long);
  'total'?: (number | string | Long);
  'time'?: (_buildkit_Time | null);
  'started'?: (_buildkit_Time | null);
  'completed'?: (_buildkit_Time | null);
}

export interface Count__Output {
  'what': (string);
  'step': (string);
  'current': (number);
  'total': (number);
  'time': (_buildkit_Time__Output | null);
  'started': (_buildkit_Time__Output | null);
  'completed': (_buildkit_Time__Output | null);
}
