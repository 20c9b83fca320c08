// Original file: proto/buildkit/buildkit.proto

import type { Platform as _buildkit_Platform, Platform__Output as _buildkit_Platform__Output } from '../buildkit/Platform.ts';

export interface Worker {
  'id'?: (string);
  'labels'?: ({[key: string]: string});
  'platforms'?: (_buildkit_Platform)[];
}

export interface Worker__Output {
  'id': (string);
  'labels': ({[key: string]: string});
  'platforms': (_buildkit_Platform__Output)[];
}
