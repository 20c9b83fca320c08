// Original file: proto/data.proto

export const WayKind = {
  WAY_KIND_UNSPECIFIED: 'WAY_KIND_UNSPECIFIED',
  WAY_KIND_RETURN: 'WAY_KIND_RETURN',
  WAY_KIND_MOVE: 'WAY_KIND_MOVE',
  WAY_KIND_RESTORE: 'WAY_KIND_RESTORE',
  WAY_KIND_DUMP: 'WAY_KIND_DUMP',
  WAY_KIND_COPY: 'WAY_KIND_COPY',
  WAY_KIND_CHOOSE: 'WAY_KIND_CHOOSE',
  WAY_KIND_GIVE_UP: 'WAY_KIND_GIVE_UP',
  WAY_KIND_REMOVE: 'WAY_KIND_REMOVE',
  WAY_KIND_PROMOTE: 'WAY_KIND_PROMOTE',
} as const;

export type WayKind =
  | 'WAY_KIND_UNSPECIFIED'
  | 0
  | 'WAY_KIND_RETURN'
  | 1
  | 'WAY_KIND_MOVE'
  | 2
  | 'WAY_KIND_RESTORE'
  | 3
  | 'WAY_KIND_DUMP'
  | 4
  | 'WAY_KIND_COPY'
  | 5
  | 'WAY_KIND_CHOOSE'
  | 6
  | 'WAY_KIND_GIVE_UP'
  | 7
  | 'WAY_KIND_REMOVE'
  | 8
  | 'WAY_KIND_PROMOTE'
  | 9

export type WayKind__Output = typeof WayKind[keyof typeof WayKind]
