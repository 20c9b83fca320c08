// Original file: proto/objects.proto

export const RunCause = {
  RUN_CAUSE_UNSPECIFIED: 'RUN_CAUSE_UNSPECIFIED',
  RUN_CAUSE_REQUEST: 'RUN_CAUSE_REQUEST',
  RUN_CAUSE_SCHEDULE: 'RUN_CAUSE_SCHEDULE',
  RUN_CAUSE_CATCH_UP: 'RUN_CAUSE_CATCH_UP',
} as const;

export type RunCause =
  | 'RUN_CAUSE_UNSPECIFIED'
  | 0
  | 'RUN_CAUSE_REQUEST'
  | 1
  | 'RUN_CAUSE_SCHEDULE'
  | 2
  | 'RUN_CAUSE_CATCH_UP'
  | 3

export type RunCause__Output = typeof RunCause[keyof typeof RunCause]
