// Original file: proto/dispatcher.proto


export interface PathFinding {
  'path'?: (string);
  'exists'?: (boolean);
  'dataId'?: (string);
  'isEmptyFolder'?: (boolean);
}

export interface PathFinding__Output {
  'path': (string);
  'exists': (boolean);
  'dataId': (string);
  'isEmptyFolder': (boolean);
}
