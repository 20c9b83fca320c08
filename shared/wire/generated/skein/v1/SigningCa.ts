// Original file: proto/control.proto


export interface SigningCa {
  'certPem'?: (string);
  'keyPem'?: (string);
}

export interface SigningCa__Output {
  'certPem': (string);
  'keyPem': (string);
}
