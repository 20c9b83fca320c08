// Original file: proto/buildkit/buildkit.proto


export interface Name {
  'name'?: (string);
}

export interface Name__Output {
  'name': (string);
}
