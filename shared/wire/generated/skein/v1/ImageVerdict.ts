// Original file: proto/images.proto


export interface ImageVerdict {
  'id'?: (string);
  'service'?: (string);
  'isElsewhere'?: (boolean);
  'isMadeElsewhere'?: (boolean);
  'isPinned'?: (boolean);
  'isScarce'?: (boolean);
}

export interface ImageVerdict__Output {
  'id': (string);
  'service': (string);
  'isElsewhere': (boolean);
  'isMadeElsewhere': (boolean);
  'isPinned': (boolean);
  'isScarce': (boolean);
}
