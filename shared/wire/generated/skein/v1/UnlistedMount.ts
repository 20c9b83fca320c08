// Original file: proto/dispatcher.proto


export interface UnlistedMount {
  'taskId'?: (string);
  'target'?: (string);
}

export interface UnlistedMount__Output {
  'taskId': (string);
  'target': (string);
}
