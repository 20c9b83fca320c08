// Original file: proto/advice.proto

export const ObstacleKind = {
  OBSTACLE_KIND_UNSPECIFIED: 'OBSTACLE_KIND_UNSPECIFIED',
  OBSTACLE_KIND_PASSING: 'OBSTACLE_KIND_PASSING',
  OBSTACLE_KIND_DATA: 'OBSTACLE_KIND_DATA',
  OBSTACLE_KIND_NO_ROOM: 'OBSTACLE_KIND_NO_ROOM',
  OBSTACLE_KIND_NO_NODE: 'OBSTACLE_KIND_NO_NODE',
} as const;

export type ObstacleKind =
  | 'OBSTACLE_KIND_UNSPECIFIED'
  | 0
  | 'OBSTACLE_KIND_PASSING'
  | 1
  | 'OBSTACLE_KIND_DATA'
  | 2
  | 'OBSTACLE_KIND_NO_ROOM'
  | 3
  | 'OBSTACLE_KIND_NO_NODE'
  | 4

export type ObstacleKind__Output = typeof ObstacleKind[keyof typeof ObstacleKind]
