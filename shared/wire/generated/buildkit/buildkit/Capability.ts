// Original file: proto/buildkit/buildkit.proto


export interface Capability {
  'id'?: (string);
  'enabled'?: (boolean);
}

export interface Capability__Output {
  'id': (string);
  'enabled': (boolean);
}
