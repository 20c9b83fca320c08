// The work that the leader asks of nodes in a backup or a restore.
import type { BackupStepsDefinition } from '../generated/skein/v1/BackupSteps.ts';
import { type JsonMethods, jsonService } from '../json_service.ts';

export type BackupMethods = JsonMethods<BackupStepsDefinition>;

export const backupSteps = jsonService<BackupMethods>('BackupSteps');
