// Original file: proto/dispatcher.proto

export const MarkAction = {
  MARK_ACTION_UNSPECIFIED: 'MARK_ACTION_UNSPECIFIED',
  MARK_ACTION_STAMP: 'MARK_ACTION_STAMP',
  MARK_ACTION_LEAVE: 'MARK_ACTION_LEAVE',
} as const;

export type MarkAction =
  | 'MARK_ACTION_UNSPECIFIED'
  | 0
  | 'MARK_ACTION_STAMP'
  | 1
  | 'MARK_ACTION_LEAVE'
  | 2

export type MarkAction__Output = typeof MarkAction[keyof typeof MarkAction]
