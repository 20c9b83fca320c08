// Original file: proto/objects.proto

import type { BackupTarget as _skein_v1_BackupTarget, BackupTarget__Output as _skein_v1_BackupTarget__Output } from '../../skein/v1/BackupTarget.ts';
import type { BackupOutcome as _skein_v1_BackupOutcome, BackupOutcome__Output as _skein_v1_BackupOutcome__Output } from '../../skein/v1/BackupOutcome.ts';
import type { BackupPeriods as _skein_v1_BackupPeriods, BackupPeriods__Output as _skein_v1_BackupPeriods__Output } from '../../skein/v1/BackupPeriods.ts';
import type { SavedName as _skein_v1_SavedName, SavedName__Output as _skein_v1_SavedName__Output } from '../../skein/v1/SavedName.ts';
import type { ImageVolume as _skein_v1_ImageVolume, ImageVolume__Output as _skein_v1_ImageVolume__Output } from '../../skein/v1/ImageVolume.ts';
import type { ChosenBackup as _skein_v1_ChosenBackup, ChosenBackup__Output as _skein_v1_ChosenBackup__Output } from '../../skein/v1/ChosenBackup.ts';
import type { RepositoryCheck as _skein_v1_RepositoryCheck, RepositoryCheck__Output as _skein_v1_RepositoryCheck__Output } from '../../skein/v1/RepositoryCheck.ts';
import type { FailedRestore as _skein_v1_FailedRestore, FailedRestore__Output as _skein_v1_FailedRestore__Output } from '../../skein/v1/FailedRestore.ts';
import type { Long } from '@grpc/proto-loader';

export interface ClusterBackups {
  'target'?: (_skein_v1_BackupTarget | null);
  'passphrase'?: (string);
  'schedule'?: (string);
  'keep'?: (number | string | Long);
  'maxPauseNs'?: (number | string | Long);
  'series'?: (string);
  'isPaused'?: (boolean);
  'dueAtUs'?: (number | string | Long);
  'outcome'?: (_skein_v1_BackupOutcome | null);
  'pruneError'?: (string);
  'periods'?: (_skein_v1_BackupPeriods | null);
  'isAppendOnly'?: (boolean);
  'repositoryId'?: (string);
  'saved'?: (_skein_v1_SavedName)[];
  'imageVolumes'?: (_skein_v1_ImageVolume)[];
  'seriesAtUs'?: (number | string | Long);
  'restoredFrom'?: (_skein_v1_ChosenBackup | null);
  'check'?: (_skein_v1_RepositoryCheck | null);
  'failedRestore'?: (_skein_v1_FailedRestore | null);
  '_periods'?: "periods";
  '_seriesAtUs'?: "seriesAtUs";
  '_restoredFrom'?: "restoredFrom";
  '_check'?: "check";
  '_failedRestore'?: "failedRestore";
}

export interface ClusterBackups__Output {
  'target': (_skein_v1_BackupTarget__Output | null);
  'passphrase': (string);
  'schedule': (string);
  'keep': (number);
  'maxPauseNs': (number);
  'series': (string);
  'isPaused': (boolean);
  'dueAtUs': (number);
  'outcome': (_skein_v1_BackupOutcome__Output | null);
  'pruneError': (string);
  'periods'?: (_skein_v1_BackupPeriods__Output | null);
  'isAppendOnly': (boolean);
  'repositoryId': (string);
  'saved': (_skein_v1_SavedName__Output)[];
  'imageVolumes': (_skein_v1_ImageVolume__Output)[];
  'seriesAtUs'?: (number);
  'restoredFrom'?: (_skein_v1_ChosenBackup__Output | null);
  'check'?: (_skein_v1_RepositoryCheck__Output | null);
  'failedRestore'?: (_skein_v1_FailedRestore__Output | null);
  '_periods'?: "periods";
  '_seriesAtUs'?: "seriesAtUs";
  '_restoredFrom'?: "restoredFrom";
  '_check'?: "check";
  '_failedRestore'?: "failedRestore";
}
