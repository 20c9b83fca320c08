// Original file: proto/objects.proto

export const Storage = {
  STORAGE_LOCAL: 'STORAGE_LOCAL',
  STORAGE_SHARED: 'STORAGE_SHARED',
  STORAGE_NONE: 'STORAGE_NONE',
} as const;

export type Storage =
  | 'STORAGE_LOCAL'
  | 0
  | 'STORAGE_SHARED'
  | 1
  | 'STORAGE_NONE'
  | 2

export type Storage__Output = typeof Storage[keyof typeof Storage]
