// Original file: proto/buildkit/buildkit.proto

import type { Time as _buildkit_Time, Time__Output as _buildkit_Time__Output } from '../buildkit/Time.ts';
import type { Long } from '@grpc/proto-loader';

export interface UsageRecord {
  'id'?: (string);
  'mutable'?: (boolean);
  'inUse'?: (boolean);
  'size'?: (number | string | Long);
  'created'?: (_buildkit_Time | null);
  'used'?: (_buildkit_Time | null);
  'type'?: (string);
}

export interface UsageRecord__Output {
  'id': (string);
  'mutable': (boolean);
  'inUse': (boolean);
  'size': (number);
  'created': (_buildkit_Time__Output | null);
  'used': (_buildkit_Time__Output | null);
  'type': (string);
}
