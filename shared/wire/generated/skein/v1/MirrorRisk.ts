// Original file: proto/mirrors.proto


export interface MirrorRisk {
  'text'?: (string);
  'command'?: (string);
  'isPassing'?: (boolean);
}

export interface MirrorRisk__Output {
  'text': (string);
  'command': (string);
  'isPassing': (boolean);
}
