// Original file: proto/objects.proto

import type { CopyState as _skein_v1_CopyState, CopyState__Output as _skein_v1_CopyState__Output } from '../../skein/v1/CopyState.ts';
import type { Storage as _skein_v1_Storage, Storage__Output as _skein_v1_Storage__Output } from '../../skein/v1/Storage.ts';
import type { VolumeWriter as _skein_v1_VolumeWriter, VolumeWriter__Output as _skein_v1_VolumeWriter__Output } from '../../skein/v1/VolumeWriter.ts';
import type { BackupOutcome as _skein_v1_BackupOutcome, BackupOutcome__Output as _skein_v1_BackupOutcome__Output } from '../../skein/v1/BackupOutcome.ts';
import type { DataMark as _skein_v1_DataMark, DataMark__Output as _skein_v1_DataMark__Output } from '../../skein/v1/DataMark.ts';
import type { DataTrouble as _skein_v1_DataTrouble, DataTrouble__Output as _skein_v1_DataTrouble__Output } from '../../skein/v1/DataTrouble.ts';
import type { Long } from '@grpc/proto-loader';

export interface VolumeCopy {
  'nodeId'?: (string);
  'hostname'?: (string);
  'state'?: (_skein_v1_CopyState);
  'storage'?: (_skein_v1_Storage);
  'writers'?: (_skein_v1_VolumeWriter)[];
  'apart'?: (string)[];
  'backup'?: (_skein_v1_BackupOutcome | null);
  'mark'?: (_skein_v1_DataMark | null);
  'nextMark'?: (_skein_v1_DataMark | null);
  'trouble'?: (_skein_v1_DataTrouble);
  'restoredAtUs'?: (number | string | Long);
  'isDatabase'?: (boolean);
  'lineage'?: (_skein_v1_DataMark)[];
  'beganAtUs'?: (number | string | Long);
  'chosen'?: (string);
  '_backup'?: "backup";
  '_mark'?: "mark";
  '_nextMark'?: "nextMark";
  '_trouble'?: "trouble";
  '_restoredAtUs'?: "restoredAtUs";
  '_beganAtUs'?: "beganAtUs";
  '_chosen'?: "chosen";
}

export interface VolumeCopy__Output {
  'nodeId': (string);
  'hostname': (string);
  'state': (_skein_v1_CopyState__Output);
  'storage': (_skein_v1_Storage__Output);
  'writers': (_skein_v1_VolumeWriter__Output)[];
  'apart': (string)[];
  'backup'?: (_skein_v1_BackupOutcome__Output | null);
  'mark'?: (_skein_v1_DataMark__Output | null);
  'nextMark'?: (_skein_v1_DataMark__Output | null);
  'trouble'?: (_skein_v1_DataTrouble__Output);
  'restoredAtUs'?: (number);
  'isDatabase': (boolean);
  'lineage': (_skein_v1_DataMark__Output)[];
  'beganAtUs'?: (number);
  'chosen'?: (string);
  '_backup'?: "backup";
  '_mark'?: "mark";
  '_nextMark'?: "nextMark";
  '_trouble'?: "trouble";
  '_restoredAtUs'?: "restoredAtUs";
  '_beganAtUs'?: "beganAtUs";
  '_chosen'?: "chosen";
}
