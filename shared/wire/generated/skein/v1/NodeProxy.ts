// Original file: proto/objects.proto


export interface NodeProxy {
  'problem'?: (string);
  'thumbprint'?: (string);
}

export interface NodeProxy__Output {
  'problem': (string);
  'thumbprint': (string);
}
