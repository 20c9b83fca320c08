// Original file: proto/advice.proto

export const ExplainedState = {
  EXPLAINED_STATE_UNSPECIFIED: 'EXPLAINED_STATE_UNSPECIFIED',
  EXPLAINED_STATE_WAITING: 'EXPLAINED_STATE_WAITING',
  EXPLAINED_STATE_PLACED: 'EXPLAINED_STATE_PLACED',
  EXPLAINED_STATE_ENDED: 'EXPLAINED_STATE_ENDED',
} as const;

export type ExplainedState =
  | 'EXPLAINED_STATE_UNSPECIFIED'
  | 0
  | 'EXPLAINED_STATE_WAITING'
  | 1
  | 'EXPLAINED_STATE_PLACED'
  | 2
  | 'EXPLAINED_STATE_ENDED'
  | 3

export type ExplainedState__Output = typeof ExplainedState[keyof typeof ExplainedState]
