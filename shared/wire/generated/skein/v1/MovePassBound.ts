// Original file: proto/move_steps.proto


export interface MovePassBound {
  'round'?: (number);
  'names'?: (string)[];
  'isFinal'?: (boolean);
}

export interface MovePassBound__Output {
  'round': (number);
  'names': (string)[];
  'isFinal': (boolean);
}
