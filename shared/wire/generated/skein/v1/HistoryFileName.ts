// Original file: proto/history.proto


export interface HistoryFileName {
  'name'?: (string);
}

export interface HistoryFileName__Output {
  'name': (string);
}
