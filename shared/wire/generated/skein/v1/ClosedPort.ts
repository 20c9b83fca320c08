// Original file: proto/objects.proto


export interface ClosedPort {
  'taskId'?: (string);
  'port'?: (number);
  'isLasting'?: (boolean);
}

export interface ClosedPort__Output {
  'taskId': (string);
  'port': (number);
  'isLasting': (boolean);
}
