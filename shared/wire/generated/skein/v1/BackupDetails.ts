// Original file: proto/objects.proto

import type { BackupPhase as _skein_v1_BackupPhase, BackupPhase__Output as _skein_v1_BackupPhase__Output } from '../../skein/v1/BackupPhase.ts';
import type { SavedJob as _skein_v1_SavedJob, SavedJob__Output as _skein_v1_SavedJob__Output } from '../../skein/v1/SavedJob.ts';
import type { MadeBackup as _skein_v1_MadeBackup, MadeBackup__Output as _skein_v1_MadeBackup__Output } from '../../skein/v1/MadeBackup.ts';
import type { Long } from '@grpc/proto-loader';

export interface BackupDetails {
  'phase'?: (_skein_v1_BackupPhase);
  'isScheduled'?: (boolean);
  'forgets'?: (string)[];
  'startedAtUs'?: (number | string | Long);
  'saved'?: (_skein_v1_SavedJob)[];
  'made'?: (_skein_v1_MadeBackup | null);
  'failure'?: (string);
  '_made'?: "made";
}

export interface BackupDetails__Output {
  'phase': (_skein_v1_BackupPhase__Output);
  'isScheduled': (boolean);
  'forgets': (string)[];
  'startedAtUs': (number);
  'saved': (_skein_v1_SavedJob__Output)[];
  'made'?: (_skein_v1_MadeBackup__Output | null);
  'failure': (string);
  '_made'?: "made";
}
