// Original file: proto/backup_steps.proto

import type { UnnamedMount as _skein_v1_UnnamedMount, UnnamedMount__Output as _skein_v1_UnnamedMount__Output } from '../../skein/v1/UnnamedMount.ts';

export interface UnnamedVolumes {
  'volumes'?: (_skein_v1_UnnamedMount)[];
}

export interface UnnamedVolumes__Output {
  'volumes': (_skein_v1_UnnamedMount__Output)[];
}
