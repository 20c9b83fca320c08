// Original file: proto/data.proto

export const DataState = {
  DATA_STATE_UNSPECIFIED: 'DATA_STATE_UNSPECIFIED',
  DATA_STATE_HOME: 'DATA_STATE_HOME',
  DATA_STATE_PLANNED: 'DATA_STATE_PLANNED',
  DATA_STATE_LEFT: 'DATA_STATE_LEFT',
  DATA_STATE_SHARED: 'DATA_STATE_SHARED',
  DATA_STATE_COPY: 'DATA_STATE_COPY',
  DATA_STATE_MIRROR: 'DATA_STATE_MIRROR',
} as const;

export type DataState =
  | 'DATA_STATE_UNSPECIFIED'
  | 0
  | 'DATA_STATE_HOME'
  | 1
  | 'DATA_STATE_PLANNED'
  | 2
  | 'DATA_STATE_LEFT'
  | 3
  | 'DATA_STATE_SHARED'
  | 4
  | 'DATA_STATE_COPY'
  | 5
  | 'DATA_STATE_MIRROR'
  | 6

export type DataState__Output = typeof DataState[keyof typeof DataState]
