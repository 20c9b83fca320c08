// Original file: proto/objects.proto


export interface RootRotation {
  'certPem'?: (string);
  'keyPem'?: (string);
  'crossSignedPem'?: (string);
}

export interface RootRotation__Output {
  'certPem': (string);
  'keyPem': (string);
  'crossSignedPem': (string);
}
