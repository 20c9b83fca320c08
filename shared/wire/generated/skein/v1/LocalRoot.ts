// Original file: proto/control.proto


export interface LocalRoot {
  'certPem'?: (string);
}

export interface LocalRoot__Output {
  'certPem': (string);
}
