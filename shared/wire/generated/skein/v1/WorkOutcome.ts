// Original file: proto/backup_steps.proto


export interface WorkOutcome {
  'failure'?: (string);
}

export interface WorkOutcome__Output {
  'failure': (string);
}
