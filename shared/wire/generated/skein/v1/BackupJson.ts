// Original file: proto/backup.proto


export interface BackupJson {
  'json'?: (string);
}

export interface BackupJson__Output {
  'json': (string);
}
