// Original file: proto/backup_steps.proto


export interface InstallPermit {
  'operation'?: (string);
}

export interface InstallPermit__Output {
  'operation': (string);
}
