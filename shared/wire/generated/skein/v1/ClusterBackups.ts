// Original file: proto/objects.proto

import type { BackupTarget as _skein_v1_BackupTarget, BackupTarget__Output as _skein_v1_BackupTarget__Output } from '../../skein/v1/BackupTarget.ts';
import type { BackupOutcome as _skein_v1_BackupOutcome, BackupOutcome__Output as _skein_v1_BackupOutcome__Output } from '../../skein/v1/BackupOutcome.ts';
import type { BackupPeriods as _skein_v1_BackupPeriods, BackupPeriods__Output as _skein_v1_BackupPeriods__Output } from '../../skein/v1/BackupPeriods.ts';
import type { SavedName as _skein_v1_SavedName, SavedName__Output as _skein_v1_SavedName__Output } from '../../skein/v1/SavedName.ts';
import type { ImageVolume as _skein_v1_ImageVolume, ImageVolume__Output as _skein_v1_ImageVolume__Output } from '../../skein/v1/ImageVolume.ts';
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
  '_periods'?: "periods";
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
  '_periods'?: "periods";
}
