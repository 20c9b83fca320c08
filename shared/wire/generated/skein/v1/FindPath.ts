// Original file: proto/dispatcher.proto


export interface FindPath {
  'path'?: (string);
}

export interface FindPath__Output {
  'path': (string);
}
