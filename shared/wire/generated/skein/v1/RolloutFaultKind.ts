// Original file: proto/rollouts.proto

export const RolloutFaultKind = {
  ROLLOUT_FAULT_KIND_UNSPECIFIED: 'ROLLOUT_FAULT_KIND_UNSPECIFIED',
  ROLLOUT_FAULT_KIND_REFUSED: 'ROLLOUT_FAULT_KIND_REFUSED',
  ROLLOUT_FAULT_KIND_FAILED: 'ROLLOUT_FAULT_KIND_FAILED',
  ROLLOUT_FAULT_KIND_LATE: 'ROLLOUT_FAULT_KIND_LATE',
} as const;

export type RolloutFaultKind =
  | 'ROLLOUT_FAULT_KIND_UNSPECIFIED'
  | 0
  | 'ROLLOUT_FAULT_KIND_REFUSED'
  | 1
  | 'ROLLOUT_FAULT_KIND_FAILED'
  | 2
  | 'ROLLOUT_FAULT_KIND_LATE'
  | 3

export type RolloutFaultKind__Output = typeof RolloutFaultKind[keyof typeof RolloutFaultKind]
