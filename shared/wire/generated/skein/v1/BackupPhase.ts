// Original file: proto/objects.proto

export const BackupPhase = {
  BACKUP_PHASE_UNSPECIFIED: 'BACKUP_PHASE_UNSPECIFIED',
  BACKUP_PHASE_SAVING: 'BACKUP_PHASE_SAVING',
  BACKUP_PHASE_TIDYING: 'BACKUP_PHASE_TIDYING',
  BACKUP_PHASE_FORGETTING: 'BACKUP_PHASE_FORGETTING',
} as const;

export type BackupPhase =
  | 'BACKUP_PHASE_UNSPECIFIED'
  | 0
  | 'BACKUP_PHASE_SAVING'
  | 1
  | 'BACKUP_PHASE_TIDYING'
  | 2
  | 'BACKUP_PHASE_FORGETTING'
  | 3

export type BackupPhase__Output = typeof BackupPhase[keyof typeof BackupPhase]
