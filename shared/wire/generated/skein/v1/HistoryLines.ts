// Original file: proto/history.proto


export interface HistoryLines {
  'lines'?: (Buffer | Uint8Array | string);
}

export interface HistoryLines__Output {
  'lines': (Buffer);
}
