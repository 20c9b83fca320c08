// Original file: proto/dispatcher.proto

export const MarkAction = {
  MARK_ACTION_UNSPECIFIED: 'MARK_ACTION_UNSPECIFIED',
  MARK_ACTION_STAMP: 'MARK_ACTION_STAMP',
  MARK_ACTION_LEAVE: 'MARK_ACTION_LEAVE',
  MARK_ACTION_EXPECT: 'MARK_ACTION_EXPECT',
  MARK_ACTION_RAISE: 'MARK_ACTION_RAISE',
} as const;

export type MarkAction =
  | 'MARK_ACTION_UNSPECIFIED'
  | 0
  | 'MARK_ACTION_STAMP'
  | 1
  | 'MARK_ACTION_LEAVE'
  | 2
  | 'MARK_ACTION_EXPECT'
  | 40
  | 'MARK_ACTION_RAISE'
  | 41

export type MarkAction__Output = typeof MarkAction[keyof typeof MarkAction]
