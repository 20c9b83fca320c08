// Original file: proto/stacks.proto


export interface GetStackRequest {
  'name'?: (string);
  'isAwaited'?: (boolean);
  'place'?: (string);
  'waitedMs'?: (number);
  'isLeaving'?: (boolean);
}

export interface GetStackRequest__Output {
  'name': (string);
  'isAwaited': (boolean);
  'place': (string);
  'waitedMs': (number);
  'isLeaving': (boolean);
}
