// Original file: proto/operations.proto

export const OperationKind = {
  OPERATION_KIND_UNSPECIFIED: 'OPERATION_KIND_UNSPECIFIED',
  OPERATION_KIND_MOVE: 'OPERATION_KIND_MOVE',
} as const;

export type OperationKind =
  | 'OPERATION_KIND_UNSPECIFIED'
  | 0
  | 'OPERATION_KIND_MOVE'
  | 1

export type OperationKind__Output = typeof OperationKind[keyof typeof OperationKind]
