// Original file: proto/buildkit/buildkit.proto

import type { UsageRecord as _buildkit_UsageRecord, UsageRecord__Output as _buildkit_UsageRecord__Output } from '../buildkit/UsageRecord.ts';

export interface Usage {
  'records'?: (_buildkit_UsageRecord)[];
}

export interface Usage__Output {
  'records': (_buildkit_UsageRecord__Output)[];
}
