// Original file: proto/backup_steps.proto


export interface UnnamedMount {
  'taskId'?: (string);
  'target'?: (string);
}

export interface UnnamedMount__Output {
  'taskId': (string);
  'target': (string);
}
