// Original file: proto/objects.proto

export const SavedForm = {
  SAVED_FORM_UNSPECIFIED: 'SAVED_FORM_UNSPECIFIED',
  SAVED_FORM_FILES: 'SAVED_FORM_FILES',
  SAVED_FORM_DUMP: 'SAVED_FORM_DUMP',
} as const;

export type SavedForm =
  | 'SAVED_FORM_UNSPECIFIED'
  | 0
  | 'SAVED_FORM_FILES'
  | 1
  | 'SAVED_FORM_DUMP'
  | 2

export type SavedForm__Output = typeof SavedForm[keyof typeof SavedForm]
