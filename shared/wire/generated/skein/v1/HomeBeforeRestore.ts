// Original file: proto/objects.proto


export interface HomeBeforeRestore {
  'name'?: (string);
  'from'?: (string);
  'wasLost'?: (boolean);
}

export interface HomeBeforeRestore__Output {
  'name': (string);
  'from': (string);
  'wasLost': (boolean);
}
