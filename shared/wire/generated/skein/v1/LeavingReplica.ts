// Original file: proto/dispatcher.proto


export interface LeavingReplica {
  'taskId'?: (string);
  'waitMs'?: (number);
}

export interface LeavingReplica__Output {
  'taskId': (string);
  'waitMs': (number);
}
