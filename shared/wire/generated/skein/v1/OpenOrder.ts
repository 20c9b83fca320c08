// Original file: proto/objects.proto


export interface OpenOrder {
  'thumbprint'?: (string);
  'url'?: (string);
  'keyPem'?: (string);
}

export interface OpenOrder__Output {
  'thumbprint': (string);
  'url': (string);
  'keyPem': (string);
}
