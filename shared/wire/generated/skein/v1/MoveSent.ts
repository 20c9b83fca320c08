// Original file: proto/move_steps.proto


export interface MoveSent {
  'isWhole'?: (boolean);
}

export interface MoveSent__Output {
  'isWhole': (boolean);
}
