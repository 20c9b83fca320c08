// Original file: proto/objects.proto

export const RunState = {
  RUN_STATE_UNSPECIFIED: 'RUN_STATE_UNSPECIFIED',
  RUN_STATE_RUNNING: 'RUN_STATE_RUNNING',
  RUN_STATE_COMPLETE: 'RUN_STATE_COMPLETE',
  RUN_STATE_FAILED: 'RUN_STATE_FAILED',
  RUN_STATE_REPLACED: 'RUN_STATE_REPLACED',
} as const;

export type RunState =
  | 'RUN_STATE_UNSPECIFIED'
  | 0
  | 'RUN_STATE_RUNNING'
  | 1
  | 'RUN_STATE_COMPLETE'
  | 2
  | 'RUN_STATE_FAILED'
  | 3
  | 'RUN_STATE_REPLACED'
  | 4

export type RunState__Output = typeof RunState[keyof typeof RunState]
