// Original file: proto/objects.proto

import type { Meta as _skein_v1_Meta, Meta__Output as _skein_v1_Meta__Output } from '../../skein/v1/Meta.ts';
import type { VolumeSpec as _skein_v1_VolumeSpec, VolumeSpec__Output as _skein_v1_VolumeSpec__Output } from '../../skein/v1/VolumeSpec.ts';
import type { VolumeCopy as _skein_v1_VolumeCopy, VolumeCopy__Output as _skein_v1_VolumeCopy__Output } from '../../skein/v1/VolumeCopy.ts';
import type { DataMove as _skein_v1_DataMove, DataMove__Output as _skein_v1_DataMove__Output } from '../../skein/v1/DataMove.ts';
import type { CopyCount as _skein_v1_CopyCount, CopyCount__Output as _skein_v1_CopyCount__Output } from '../../skein/v1/CopyCount.ts';

export interface Volume {
  'id'?: (string);
  'meta'?: (_skein_v1_Meta | null);
  'spec'?: (_skein_v1_VolumeSpec | null);
  'copy'?: (_skein_v1_VolumeCopy | null);
  'move'?: (_skein_v1_DataMove | null);
  'counts'?: (_skein_v1_CopyCount)[];
  '_copy'?: "copy";
  '_move'?: "move";
}

export interface Volume__Output {
  'id': (string);
  'meta': (_skein_v1_Meta__Output | null);
  'spec': (_skein_v1_VolumeSpec__Output | null);
  'copy'?: (_skein_v1_VolumeCopy__Output | null);
  'move'?: (_skein_v1_DataMove__Output | null);
  'counts': (_skein_v1_CopyCount__Output)[];
  '_copy'?: "copy";
  '_move'?: "move";
}
