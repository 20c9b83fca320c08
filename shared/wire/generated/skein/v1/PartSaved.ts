// Original file: proto/backup_steps.proto


export interface PartSaved {
  'key'?: (string);
  'pausedMs'?: (number | string);
}

export interface PartSaved__Output {
  'key': (string);
  'pausedMs': (number);
}
