// Original file: proto/objects.proto


export interface OpenOrder {
  'thumbprint'?: (string);
  'url'?: (string);
  'keyPem'?: (string);
  'token'?: (string);
  'dnsProblem'?: (string);
  '_token'?: "token";
  '_dnsProblem'?: "dnsProblem";
}

export interface OpenOrder__Output {
  'thumbprint': (string);
  'url': (string);
  'keyPem': (string);
  'token'?: (string);
  'dnsProblem'?: (string);
  '_token'?: "token";
  '_dnsProblem'?: "dnsProblem";
}
