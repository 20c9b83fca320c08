// Original file: proto/mirrors.proto


export interface MirrorAnswer {
  'operationId'?: (string);
  'notes'?: (string)[];
}

export interface MirrorAnswer__Output {
  'operationId': (string);
  'notes': (string)[];
}
