// Original file: proto/buildkit/buildkit.proto

export const PacketType = {
  STAT: 'STAT',
  REQUEST: 'REQUEST',
  DATA: 'DATA',
  FINISH: 'FINISH',
  ERROR: 'ERROR',
} as const;

export type PacketType =
  | 'STAT'
  | 0
  | 'REQUEST'
  | 1
  | 'DATA'
  | 2
  | 'FINISH'
  | 3
  | 'ERROR'
  | 4

export type PacketType__Output = typeof PacketType[keyof typeof PacketType]
