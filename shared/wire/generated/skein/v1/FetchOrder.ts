// Original file: proto/backup_steps.proto

import type { BackupTarget as _skein_v1_BackupTarget, BackupTarget__Output as _skein_v1_BackupTarget__Output } from '../../skein/v1/BackupTarget.ts';
import type { DataFetch as _skein_v1_DataFetch, DataFetch__Output as _skein_v1_DataFetch__Output } from '../../skein/v1/DataFetch.ts';

export interface FetchOrder {
  'target'?: (_skein_v1_BackupTarget | null);
  'fetches'?: (_skein_v1_DataFetch)[];
  'operation'?: (string);
}

export interface FetchOrder__Output {
  'target': (_skein_v1_BackupTarget__Output | null);
  'fetches': (_skein_v1_DataFetch__Output)[];
  'operation': (string);
}
