// Original file: proto/dispatcher.proto

import type { Secret as _skein_v1_Secret, Secret__Output as _skein_v1_Secret__Output } from '../../skein/v1/Secret.ts';
import type { Config as _skein_v1_Config, Config__Output as _skein_v1_Config__Output } from '../../skein/v1/Config.ts';

export interface AssignmentItem {
  'task'?: (Buffer | Uint8Array | string);
  'secret'?: (_skein_v1_Secret | null);
  'config'?: (_skein_v1_Config | null);
  'view'?: (Buffer | Uint8Array | string);
  'isUrgent'?: (boolean);
  'entry'?: (Buffer | Uint8Array | string);
  'isRouted'?: (boolean);
  'variant'?: "task"|"secret"|"config"|"view"|"entry";
  '_isUrgent'?: "isUrgent";
  '_isRouted'?: "isRouted";
}

export interface AssignmentItem__Output {
  'task'?: (Buffer);
  'secret'?: (_skein_v1_Secret__Output | null);
  'config'?: (_skein_v1_Config__Output | null);
  'view'?: (Buffer);
  'isUrgent'?: (boolean);
  'entry'?: (Buffer);
  'isRouted'?: (boolean);
  'variant'?: "task"|"secret"|"config"|"view"|"entry";
  '_isUrgent'?: "isUrgent";
  '_isRouted'?: "isRouted";
}
