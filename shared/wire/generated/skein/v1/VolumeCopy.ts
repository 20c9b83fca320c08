// Original file: proto/objects.proto

import type { CopyState as _skein_v1_CopyState, CopyState__Output as _skein_v1_CopyState__Output } from '../../skein/v1/CopyState.ts';
import type { Storage as _skein_v1_Storage, Storage__Output as _skein_v1_Storage__Output } from '../../skein/v1/Storage.ts';
import type { VolumeWriter as _skein_v1_VolumeWriter, VolumeWriter__Output as _skein_v1_VolumeWriter__Output } from '../../skein/v1/VolumeWriter.ts';
import type { BackupOutcome as _skein_v1_BackupOutcome, BackupOutcome__Output as _skein_v1_BackupOutcome__Output } from '../../skein/v1/BackupOutcome.ts';

export interface VolumeCopy {
  'nodeId'?: (string);
  'hostname'?: (string);
  'state'?: (_skein_v1_CopyState);
  'storage'?: (_skein_v1_Storage);
  'writers'?: (_skein_v1_VolumeWriter)[];
  'apart'?: (string)[];
  'backup'?: (_skein_v1_BackupOutcome | null);
  '_backup'?: "backup";
}

export interface VolumeCopy__Output {
  'nodeId': (string);
  'hostname': (string);
  'state': (_skein_v1_CopyState__Output);
  'storage': (_skein_v1_Storage__Output);
  'writers': (_skein_v1_VolumeWriter__Output)[];
  'apart': (string)[];
  'backup'?: (_skein_v1_BackupOutcome__Output | null);
  '_backup'?: "backup";
}
