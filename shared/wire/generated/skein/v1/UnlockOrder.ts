// Original file: proto/backup_steps.proto

import type { BackupTarget as _skein_v1_BackupTarget, BackupTarget__Output as _skein_v1_BackupTarget__Output } from '../../skein/v1/BackupTarget.ts';

export interface UnlockOrder {
  'target'?: (_skein_v1_BackupTarget | null);
}

export interface UnlockOrder__Output {
  'target': (_skein_v1_BackupTarget__Output | null);
}
