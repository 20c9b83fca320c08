// Original file: proto/move_steps.proto


export interface MoveVolumeNames {
  'names'?: (string)[];
}

export interface MoveVolumeNames__Output {
  'names': (string)[];
}
