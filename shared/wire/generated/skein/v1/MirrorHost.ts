// Original file: proto/mirror_steps.proto

import type { ModuleBan as _skein_v1_ModuleBan, ModuleBan__Output as _skein_v1_ModuleBan__Output } from '../../skein/v1/ModuleBan.ts';
import type { AsideDisk as _skein_v1_AsideDisk, AsideDisk__Output as _skein_v1_AsideDisk__Output } from '../../skein/v1/AsideDisk.ts';

export interface MirrorHost {
  'bans'?: (_skein_v1_ModuleBan)[];
  'kernelWithoutDrbd'?: (string);
  'setAside'?: (_skein_v1_AsideDisk)[];
}

export interface MirrorHost__Output {
  'bans': (_skein_v1_ModuleBan__Output)[];
  'kernelWithoutDrbd': (string);
  'setAside': (_skein_v1_AsideDisk__Output)[];
}
