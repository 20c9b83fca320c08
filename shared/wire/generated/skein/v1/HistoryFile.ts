// Original file: proto/history.proto


export interface HistoryFile {
  'name'?: (string);
  'digest'?: (string);
}

export interface HistoryFile__Output {
  'name': (string);
  'digest': (string);
}
