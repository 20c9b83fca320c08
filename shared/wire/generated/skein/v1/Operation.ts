// Original file: proto/objects.proto

import type { Meta as _skein_v1_Meta, Meta__Output as _skein_v1_Meta__Output } from '../../skein/v1/Meta.ts';
import type { OperationState as _skein_v1_OperationState, OperationState__Output as _skein_v1_OperationState__Output } from '../../skein/v1/OperationState.ts';
import type { MoveWork as _skein_v1_MoveWork, MoveWork__Output as _skein_v1_MoveWork__Output } from '../../skein/v1/MoveWork.ts';
import type { Rollout as _skein_v1_Rollout, Rollout__Output as _skein_v1_Rollout__Output } from '../../skein/v1/Rollout.ts';
import type { BackupDetails as _skein_v1_BackupDetails, BackupDetails__Output as _skein_v1_BackupDetails__Output } from '../../skein/v1/BackupDetails.ts';
import type { RestoreDetails as _skein_v1_RestoreDetails, RestoreDetails__Output as _skein_v1_RestoreDetails__Output } from '../../skein/v1/RestoreDetails.ts';
import type { MirrorWork as _skein_v1_MirrorWork, MirrorWork__Output as _skein_v1_MirrorWork__Output } from '../../skein/v1/MirrorWork.ts';
import type { Long } from '@grpc/proto-loader';

export interface Operation {
  'id'?: (string);
  'meta'?: (_skein_v1_Meta | null);
  'subject'?: (string);
  'claims'?: (string)[];
  'turn'?: (number | string | Long);
  'author'?: (string);
  'state'?: (_skein_v1_OperationState);
  'round'?: (number);
  'cancelledBy'?: (string);
  'error'?: (string);
  'notes'?: (string)[];
  'failures'?: (number);
  'untidy'?: (string)[];
  'move'?: (_skein_v1_MoveWork | null);
  'rollout'?: (_skein_v1_Rollout | null);
  'backup'?: (_skein_v1_BackupDetails | null);
  'restore'?: (_skein_v1_RestoreDetails | null);
  'mirror'?: (_skein_v1_MirrorWork | null);
  'variant'?: "move"|"rollout"|"backup"|"restore"|"mirror";
}

export interface Operation__Output {
  'id': (string);
  'meta': (_skein_v1_Meta__Output | null);
  'subject': (string);
  'claims': (string)[];
  'turn': (number);
  'author': (string);
  'state': (_skein_v1_OperationState__Output);
  'round': (number);
  'cancelledBy': (string);
  'error': (string);
  'notes': (string)[];
  'failures': (number);
  'untidy': (string)[];
  'move'?: (_skein_v1_MoveWork__Output | null);
  'rollout'?: (_skein_v1_Rollout__Output | null);
  'backup'?: (_skein_v1_BackupDetails__Output | null);
  'restore'?: (_skein_v1_RestoreDetails__Output | null);
  'mirror'?: (_skein_v1_MirrorWork__Output | null);
  'variant'?: "move"|"rollout"|"backup"|"restore"|"mirror";
}
