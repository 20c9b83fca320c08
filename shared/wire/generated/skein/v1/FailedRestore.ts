// Original file: proto/objects.proto


export interface FailedRestore {
  'names'?: (string)[];
  'backup'?: (string);
  'error'?: (string);
}

export interface FailedRestore__Output {
  'names': (string)[];
  'backup': (string);
  'error': (string);
}
