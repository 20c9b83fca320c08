// Original file: proto/stacks.proto


export interface SubmittedRollout {
  'operationId'?: (string);
  'release'?: (number);
}

export interface SubmittedRollout__Output {
  'operationId': (string);
  'release': (number);
}
