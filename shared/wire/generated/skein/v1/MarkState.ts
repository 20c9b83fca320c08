// Original file: proto/dispatcher.proto

export const MarkState = {
  MARK_STATE_UNSPECIFIED: 'MARK_STATE_UNSPECIFIED',
  MARK_STATE_CURRENT: 'MARK_STATE_CURRENT',
  MARK_STATE_LEFT: 'MARK_STATE_LEFT',
  MARK_STATE_REMOVED: 'MARK_STATE_REMOVED',
  MARK_STATE_MISSING: 'MARK_STATE_MISSING',
  MARK_STATE_OTHER: 'MARK_STATE_OTHER',
} as const;

export type MarkState =
  | 'MARK_STATE_UNSPECIFIED'
  | 0
  | 'MARK_STATE_CURRENT'
  | 1
  | 'MARK_STATE_LEFT'
  | 2
  | 'MARK_STATE_REMOVED'
  | 3
  | 'MARK_STATE_MISSING'
  | 4
  | 'MARK_STATE_OTHER'
  | 5

export type MarkState__Output = typeof MarkState[keyof typeof MarkState]
