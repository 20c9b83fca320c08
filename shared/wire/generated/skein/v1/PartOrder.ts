// Original file: proto/backup_steps.proto

import type { BackupTarget as _skein_v1_BackupTarget, BackupTarget__Output as _skein_v1_BackupTarget__Output } from '../../skein/v1/BackupTarget.ts';
import type { PartDump as _skein_v1_PartDump, PartDump__Output as _skein_v1_PartDump__Output } from '../../skein/v1/PartDump.ts';
import type { PartData as _skein_v1_PartData, PartData__Output as _skein_v1_PartData__Output } from '../../skein/v1/PartData.ts';

export interface PartOrder {
  'target'?: (_skein_v1_BackupTarget | null);
  'kind'?: (string);
  'names'?: (string)[];
  'nodeId'?: (string);
  'dump'?: (_skein_v1_PartDump | null);
  'series'?: (string);
  'parent'?: (string);
  'maxPauseMs'?: (number);
  'data'?: (_skein_v1_PartData)[];
  'keyIds'?: (string)[];
  '_dump'?: "dump";
}

export interface PartOrder__Output {
  'target': (_skein_v1_BackupTarget__Output | null);
  'kind': (string);
  'names': (string)[];
  'nodeId': (string);
  'dump'?: (_skein_v1_PartDump__Output | null);
  'series': (string);
  'parent': (string);
  'maxPauseMs': (number);
  'data': (_skein_v1_PartData__Output)[];
  'keyIds': (string)[];
  '_dump'?: "dump";
}
