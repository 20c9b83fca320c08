// Original file: proto/objects.proto

export const MirrorPhase = {
  MIRROR_PHASE_UNSPECIFIED: 'MIRROR_PHASE_UNSPECIFIED',
  MIRROR_PHASE_PREPARING: 'MIRROR_PHASE_PREPARING',
  MIRROR_PHASE_CONVERTING: 'MIRROR_PHASE_CONVERTING',
  MIRROR_PHASE_SYNCING: 'MIRROR_PHASE_SYNCING',
} as const;

export type MirrorPhase =
  | 'MIRROR_PHASE_UNSPECIFIED'
  | 0
  | 'MIRROR_PHASE_PREPARING'
  | 1
  | 'MIRROR_PHASE_CONVERTING'
  | 2
  | 'MIRROR_PHASE_SYNCING'
  | 3

export type MirrorPhase__Output = typeof MirrorPhase[keyof typeof MirrorPhase]
