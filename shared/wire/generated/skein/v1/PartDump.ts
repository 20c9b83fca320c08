// Original file: proto/backup_steps.proto


export interface PartDump {
  'taskId'?: (string);
  'command'?: (string);
}

export interface PartDump__Output {
  'taskId': (string);
  'command': (string);
}
