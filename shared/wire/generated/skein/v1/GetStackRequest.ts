// Original file: proto/stacks.proto


export interface GetStackRequest {
  'name'?: (string);
  'isAwaited'?: (boolean);
  'place'?: (string);
  'waitedMs'?: (number);
}

export interface GetStackRequest__Output {
  'name': (string);
  'isAwaited': (boolean);
  'place': (string);
  'waitedMs': (number);
}
