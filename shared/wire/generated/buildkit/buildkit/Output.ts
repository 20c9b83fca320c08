// Original file: proto/buildkit/buildkit.proto

import type { Time as _buildkit_Time, Time__Output as _buildkit_Time__Output } from '../buildkit/Time.ts';
import type { Long } from '@grpc/proto-loader';

export interface Output {
  'step'?: (string);
  'time'?: (_buildkit_Time | null);
  'stream'?: (number | string | Long);
  'data'?: (Buffer | Uint8Array | string);
}

export interface Output__Output {
  'step': (string);
  'time': (_buildkit_Time__Output | null);
  'stream': (number);
  'data': (Buffer);
}
