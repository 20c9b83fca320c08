// Original file: proto/objects.proto

export const CopyState = {
  COPY_STATE_UNSPECIFIED: 'COPY_STATE_UNSPECIFIED',
  COPY_STATE_PLANNED: 'COPY_STATE_PLANNED',
  COPY_STATE_HOME: 'COPY_STATE_HOME',
  COPY_STATE_LEFT: 'COPY_STATE_LEFT',
} as const;

export type CopyState =
  | 'COPY_STATE_UNSPECIFIED'
  | 0
  | 'COPY_STATE_PLANNED'
  | 1
  | 'COPY_STATE_HOME'
  | 2
  | 'COPY_STATE_LEFT'
  | 3

export type CopyState__Output = typeof CopyState[keyof typeof CopyState]
