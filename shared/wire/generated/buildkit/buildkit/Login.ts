// Original file: proto/buildkit/buildkit.proto


export interface Login {
  'user'?: (string);
  'secret'?: (string);
}

export interface Login__Output {
  'user': (string);
  'secret': (string);
}
