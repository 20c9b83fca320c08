// Original file: proto/backup_steps.proto


export interface FetchesInstalled {
  'aside'?: (string)[];
}

export interface FetchesInstalled__Output {
  'aside': (string)[];
}
