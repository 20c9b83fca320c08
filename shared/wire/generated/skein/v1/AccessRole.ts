// Original file: proto/access_records.proto

export const AccessRole = {
  ACCESS_ROLE_UNSPECIFIED: 'ACCESS_ROLE_UNSPECIFIED',
  ACCESS_ROLE_VIEW: 'ACCESS_ROLE_VIEW',
  ACCESS_ROLE_DEPLOY: 'ACCESS_ROLE_DEPLOY',
  ACCESS_ROLE_ADMIN: 'ACCESS_ROLE_ADMIN',
} as const;

export type AccessRole =
  | 'ACCESS_ROLE_UNSPECIFIED'
  | 0
  | 'ACCESS_ROLE_VIEW'
  | 1
  | 'ACCESS_ROLE_DEPLOY'
  | 2
  | 'ACCESS_ROLE_ADMIN'
  | 3

export type AccessRole__Output = typeof AccessRole[keyof typeof AccessRole]
