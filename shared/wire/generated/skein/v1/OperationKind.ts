// Original file: proto/operations.proto

export const OperationKind = {
  OPERATION_KIND_UNSPECIFIED: 'OPERATION_KIND_UNSPECIFIED',
  OPERATION_KIND_MOVE: 'OPERATION_KIND_MOVE',
  OPERATION_KIND_ROLLOUT: 'OPERATION_KIND_ROLLOUT',
  OPERATION_KIND_BACKUP: 'OPERATION_KIND_BACKUP',
  OPERATION_KIND_RESTORE: 'OPERATION_KIND_RESTORE',
} as const;

export type OperationKind =
  | 'OPERATION_KIND_UNSPECIFIED'
  | 0
  | 'OPERATION_KIND_MOVE'
  | 1
  | 'OPERATION_KIND_ROLLOUT'
  | 2
  | 'OPERATION_KIND_BACKUP'
  | 3
  | 'OPERATION_KIND_RESTORE'
  | 4

export type OperationKind__Output = typeof OperationKind[keyof typeof OperationKind]
