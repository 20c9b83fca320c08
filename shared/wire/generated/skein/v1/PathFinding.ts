// Original file: proto/dispatcher.proto


export interface PathFinding {
  'path'?: (string);
  'exists'?: (boolean);
  'dataId'?: (string);
}

export interface PathFinding__Output {
  'path': (string);
  'exists': (boolean);
  'dataId': (string);
}
