// Original file: proto/buildkit/buildkit.proto

import type { Time as _buildkit_Time, Time__Output as _buildkit_Time__Output } from '../buildkit/Time.ts';

export interface Step {
  'digest'?: (string);
  'title'?: (string);
  'cached'?: (boolean);
  'started'?: (_buildkit_Time | null);
  'completed'?: (_buildkit_Time | null);
  'error'?: (string);
}

export interface Step__Output {
  'digest': (string);
  'title': (string);
  'cached': (boolean);
  'started': (_buildkit_Time__Output | null);
  'completed': (_buildkit_Time__Output | null);
  'error': (string);
}
