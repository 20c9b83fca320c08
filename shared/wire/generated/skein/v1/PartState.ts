// Original file: proto/operations.proto

export const PartState = {
  PART_STATE_UNSPECIFIED: 'PART_STATE_UNSPECIFIED',
  PART_STATE_BUSY: 'PART_STATE_BUSY',
  PART_STATE_DONE: 'PART_STATE_DONE',
  PART_STATE_FAILED: 'PART_STATE_FAILED',
  PART_STATE_BLOCKED: 'PART_STATE_BLOCKED',
} as const;

export type PartState =
  | 'PART_STATE_UNSPECIFIED'
  | 0
  | 'PART_STATE_BUSY'
  | 1
  | 'PART_STATE_DONE'
  | 2
  | 'PART_STATE_FAILED'
  | 3
  | 'PART_STATE_BLOCKED'
  | 4

export type PartState__Output = typeof PartState[keyof typeof PartState]
