// Original file: proto/move_steps.proto


export interface MoveRound {
  'round'?: (number);
  'names'?: (string)[];
}

export interface MoveRound__Output {
  'round': (number);
  'names': (string)[];
}
